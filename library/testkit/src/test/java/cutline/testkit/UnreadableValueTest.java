package cutline.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.StringValue;
import cutline.api.Application;
import cutline.api.Codec;
import cutline.api.Context;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the kit refuses the values that a real node refuses. */
class UnreadableValueTest {

  private static final class Sign implements Application<StringValue, StringValue> {
    private StringValue text = StringValue.of("open");

    @Override
    public void deliver(String from, StringValue message, Context<StringValue> context) {}

    @Override
    public StringValue capture() {
      return text;
    }

    @Override
    public void restore(StringValue state) {
      text = state;
    }
  }

  @Test
  void aStringThatWouldChangeUndoesItsCall() {
    var system = new TestSystem<>(Codec.protobuf(StringValue.class, StringValue.class));
    var a = system.add("A", Sign::new);
    assertThatThrownBy(() -> a.run((sign, _) -> sign.text = StringValue.of("\ud83c")))
        .hasMessageContaining("isn't valid Unicode");
    assertThat(a.state().getValue()).isEqualTo("open");
  }

  @Test
  void anEntryOfAnotherTypeFailsTheCallAndStays() {
    var a = new TestSystem<>(Actor.CODEC).add("A", Actor::new);
    a.run((_, context) -> context.keyedState("timeouts", Long.class).put("k", 5_000L));
    assertThatThrownBy(
            () -> a.run((_, context) -> context.keyedState("timeouts", Duration.class).remove("k")))
        .hasMessageContainingAll("'timeouts k'", "5000");
    assertThat(a.keyedState("timeouts", Long.class)).isEqualTo(Map.of("k", 5_000L));
  }

  @Test
  void aSnapshotOfAnotherTypeStartsNoSystem(@TempDir Path directory) throws IOException {
    var old = new TestSystem<>(Actor.CODEC);
    Path file = directory.resolve("saved");
    old.add("A", Actor::new)
        .snapshot()
        .convert(Codec.json(Long.class, String.class), _ -> 7L, each -> each)
        .save(file);

    var next = new TestSystem<>(Actor.CODEC);
    var a = next.add("A", Actor::new);
    assertThatThrownBy(
            () -> {
              next.startFrom(file, old.now());
              a.state();
            })
        .hasMessageContaining("would change or lose the value 7");
  }
}
