package cutline.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import cutline.api.Application;
import cutline.api.Codec;
import cutline.api.Context;
import cutline.api.RefusedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replies and forgotten requests get a share of the heap, so this runs in a JVM with 128 MB. */
@Tag("long")
class RequestsInASmallHeapTest {

  private static final String LARGE = "x".repeat(50_000);

  static final class Echo implements Application<Integer, String> {

    @Override
    public void onRequest(String key, String request, Context<String> context) {
      context.reply(key, request);
    }

    @Override
    public void deliver(String from, String message, Context<String> context) {}

    @Override
    public Integer capture() {
      return 0;
    }

    @Override
    public void restore(Integer state) {}
  }

  static void main() {
    repliesAreLimitedUntilTheyExpire();
    anIncompleteListIsRefused();
    aRepeatedRequestNeedsNoRoomInAFullList();
  }

  private static TestNode<Integer, String, Echo> add(TestSystem<Integer, String> system) {
    return system.add("A", Echo::new).service("bank", 1, Duration.ofSeconds(1), (_, _, _) -> "");
  }

  private static void repliesAreLimitedUntilTheyExpire() {
    var system = new TestSystem<>(Codec.json(Integer.class, String.class));
    var node = add(system);
    assertThatThrownBy(
            () -> {
              for (int key = 0; key < 1_000; key++) {
                node.request("" + key, LARGE, Duration.ZERO).join();
              }
            })
        .hasMessageContaining("fill a quarter of its heap");
    assertThat(node.request("0", LARGE, Duration.ZERO).join()).isEqualTo(LARGE);
    system.advance(Duration.ofHours(27));
    assertThat(node.request("new", "", Duration.ZERO).join()).isEmpty();
  }

  private static void anIncompleteListIsRefused() {
    assertThatThrownBy(forget(400, 0)::forgotten).hasMessageContaining("don't fit into an eighth");
  }

  private static void aRepeatedRequestNeedsNoRoomInAFullList() {
    int most = (int) (Runtime.getRuntime().maxMemory() / 8 / LARGE.length()) + 1;
    while (catchThrowableOfType(RefusedException.class, forget(most, 0)::forgotten) != null) {
      most--;
    }
    assertThat(forget(most, 1).forgotten()).hasSize(most);
  }

  /** Makes requests, repeats the first ones after a snapshot, and undoes all of that. */
  private static TestNode<Integer, String, Echo> forget(int requests, int repeats) {
    var system = new TestSystem<>(Codec.json(Integer.class, String.class));
    var node = add(system);
    String before = node.snapshot().id();
    for (int count : List.of(requests, repeats)) {
      for (int i = 0; i < count; i++) {
        String key = "" + i;
        node.run((_, context) -> context.request("bank", key, LARGE));
        system.deliver();
      }
      var _ = node.snapshot();
    }
    node.restore(before);
    node.restart();
    return node;
  }

  @Test
  void bothLimitsHold(@TempDir Path directory) throws Exception {
    Path output = directory.resolve("output");
    Process other =
        new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-Xmx128m",
                "-cp",
                Sources.CLASS_PATH,
                getClass().getName())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(other.waitFor()).as("%s", Files.readString(output)).isZero();
    } finally {
      other.destroyForcibly();
    }
  }
}
