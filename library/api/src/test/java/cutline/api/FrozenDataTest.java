package cutline.api;

import static cutline.api.Nodes.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.api.GlobalSnapshot.InFlight;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reads two nodes' directories and a saved snapshot that are kept in the repository. If a change
 * breaks this test, users' data breaks, too: give the format a new version, and only then replace
 * the files.
 */
class FrozenDataTest {

  private static final Path FROZEN = Path.of("src/test/frozen-data");
  private static final Codec<Long, Long> CODEC = Codec.json(Long.class, Long.class);

  /** Adds up its messages, and keeps each sender's last one. A negative one blocks its channel. */
  private static final class Sum implements Application<Long, Long> {
    private long sum;

    @Override
    public void deliver(String from, Long number, Context<Long> context) {
      if (number < 0) {
        throw new IllegalArgumentException("negative");
      }
      sum += number;
      context.keyedState("last", Long.class).put(from, number);
    }

    @Override
    public Long capture() {
      return sum;
    }

    @Override
    public void restore(Long state) {
      sum = state;
    }
  }

  /** Before the snapshot, A sent 5, and B sent -1. After it, A sent 7, and 30 while B was down. */
  private static void assertHas(GlobalSnapshot<Long, Long> snapshot, long sum, long last) {
    assertThat(snapshot.states()).isEqualTo(Map.of("A", 0L, "B", sum));
    assertThat(snapshot.keyedState("B", "last", Long.class)).isEqualTo(Map.of("A", last));
    assertThat(snapshot.inFlight()).containsExactly(new InFlight<>("B", "A", -1L));
  }

  @Test
  void theSavedSnapshotCanBeLoaded() throws IOException {
    assertHas(GlobalSnapshot.load(FROZEN.resolve("saved.snapshot"), CODEC), 5, 5);
  }

  @Test
  void theNodesResumeAndRestore(@TempDir Path directory) throws IOException {
    Path data = directory.resolve("data");
    try (Stream<Path> files = Files.walk(FROZEN)) {
      for (Path file : files.toList()) {
        Files.copy(file, data.resolve(FROZEN.relativize(file)));
      }
    }
    try (Nodes nodes = new Nodes(data)) {
      var a = nodes.start("A", new Sum(), CODEC);
      var _ = nodes.start("B", new Sum(), CODEC);
      String frozen = a.restorable().join().getFirst();
      assertHas(a.snapshot(TIMEOUT).join(), 42, 30);

      a.restore(frozen).join();

      assertHas(a.snapshot(TIMEOUT).join(), 5, 5);
    }
  }
}
