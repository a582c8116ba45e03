package cutline.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Kotlin and Lombok throw checked exceptions without declaring them. */
class CheckedExceptionTest {

  private final TestSystem<String, String> system = new TestSystem<>(Actor.CODEC);
  private final IOException checked = new IOException("planned");

  @SuppressWarnings("unchecked") // The cast must not be checked.
  private <E extends Exception> void fail() throws E {
    throw (E) checked;
  }

  @Test
  void aCallThrowsItAsItIs() {
    var a = system.add("A", Actor::new);

    assertThatThrownBy(() -> a.run((_, _) -> fail())).isSameAs(checked);
  }

  @Test
  void itStopsNeitherTheNodeNorTheNextAction() {
    system.tolerateExceptions();
    List<String> done = new ArrayList<>();

    system
        .add("A", Actor::new)
        .run((_, context) -> {
          context.afterCommit(this::fail);
          context.afterCommit(() -> done.add("next"));
        });

    assertThat(done).containsExactly("next");
  }
}
