package cutline.testkit;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.api.Application;
import cutline.api.Codec;
import cutline.api.Context;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A journal in memory, and a list of it, get a share of the heap, so this runs in a JVM with 128
 * MB.
 */
@Tag("long")
class RequestsInASmallHeapTest {

  private static final String LARGE =
      new Random(1).ints(50_000, 'a', 'z').mapToObj(Character::toString).collect(joining());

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
    aListThatIsTooLargeCanOnlyBeStreamed();
  }

  private static TestNode<Integer, String, Echo> add(TestSystem<Integer, String> system) {
    return system.add("A", Echo::new).service("bank", 1, Duration.ofSeconds(1), (_, _, _) -> "");
  }

  private static void repliesAreLimitedUntilTheyExpire() {
    var system = new TestSystem<>(Codec.json(Integer.class, String.class));
    var node = add(system);
    assertThatThrownBy(
            () -> {
              for (int key = 0; key < 2_000; key++) {
                node.request("" + key, LARGE, Duration.ZERO).join();
              }
            })
        .hasMessageContaining("fills a quarter of the heap");
    assertThat(node.request("0", LARGE, Duration.ZERO).join()).isEqualTo(LARGE);
    system.advance(Duration.ofDays(61));
    assertThat(node.request("new", "", Duration.ZERO).join()).isEmpty();
  }

  private static void aListThatIsTooLargeCanOnlyBeStreamed() {
    var system = new TestSystem<>(Codec.json(Integer.class, String.class));
    var node = add(system);
    String before = node.snapshot().id();
    for (int i = 0; i < 400; i++) {
      String key = "" + i;
      node.run((_, context) -> context.request("bank", key, LARGE));
      system.deliver();
    }
    node.restore(before);
    assertThatThrownBy(node::forgotten).hasMessageContaining("don't fit into an eighth");
    assertThat(node.forgottenRequests().count()).isEqualTo(400);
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
