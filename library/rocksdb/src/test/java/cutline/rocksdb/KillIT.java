package cutline.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.runtime.contract.Contents;
import cutline.testing.Prerequisite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class KillIT {

  private static final int ROUNDS = Math.max(3, Integer.getInteger("cutline.repeat", 1));

  @TempDir Path temp;

  private static void assertWhole(Map<String, String> contents, long acknowledged, long atMost) {
    long last = Long.parseLong(contents.getOrDefault("last", "0"));
    assertThat(last).isBetween(acknowledged, atMost);
    for (long number = 1; number <= last; number++) {
      for (int part = 0; part < Child.KEYS; part++) {
        assertThat(contents.get(Child.key(number, part)))
            .as("part %d of batch %d", part, number)
            .isEqualTo("" + number);
      }
    }
    boolean any = last > 0;
    assertThat(contents).hasSize((int) last * Child.KEYS + (any ? 2 : 0));
  }

  /**
   * Kills the process when it prints {@code number}, and returns the last number that it has
   * printed.
   */
  private static long killAt(Child child, long number) throws Exception {
    long acknowledged = 0;
    @Nullable String line;
    while ((line = child.readLine()) != null) {
      acknowledged = Long.parseLong(line);
      if (acknowledged == number) {
        child.kill();
      }
    }
    child.close();
    return acknowledged;
  }

  @Test
  @Tag("repeated")
  void nothingIsLostByAKill() throws Exception {
    Random random = new Random();
    Path directory = temp.resolve("A");
    long acknowledged = 0;
    for (int round = 0; round < ROUNDS; round++) {
      long target = acknowledged + 1 + random.nextInt(1_000);
      acknowledged = killAt(Child.start("committing", directory), target);
      assertThat(acknowledged).isGreaterThanOrEqualTo(target);
      List<String> reports = new ArrayList<>();
      try (RocksDbStore store = RocksDbStore.open(directory, reports::add)) {
        Map<String, String> contents = Contents.of(store, "");
        // The process may have been killed after a commit, but before it printed the batch's
        // number.
        assertWhole(contents, acknowledged, acknowledged + 1);
        acknowledged = Long.parseLong(Objects.requireNonNull(contents.get("last")));
      }
      assertThat(reports).hasSizeLessThanOrEqualTo(1);
    }
  }

  @Test
  void aStoreOpensAfterAKillDuringItsCreation() throws Exception {
    for (int round = 0; round < 4; round++) {
      Path directory = temp.resolve("A" + round);
      try (Child child = Child.start("committing", directory)) {
        int files = 2 + 2 * round;
        await().pollInterval(Duration.ofMillis(1)).until(() -> hasFiles(directory, files));
        child.kill();
      }
      Opening opening = Opening.of(directory);
      assertThat(opening.error()).isEmpty();
    }
  }

  private static boolean hasFiles(Path directory, int count) throws IOException {
    return Files.isDirectory(directory)
        && Objects.requireNonNull(directory.toFile().list()).length >= count;
  }

  /** A limit on the size of files has the same effect as a full disk: a write fails halfway. */
  @Test
  void noCommitSucceedsAfterAFailedOne() throws Exception {
    Path directory = temp.resolve("A");
    long acknowledged = 0;
    List<String> errors = new ArrayList<>();
    try (Child child = Child.start("until-full", directory)) {
      assertThat(child.readLine()).isEqualTo("1");
      // Set the limit only now. Otherwise, the process couldn't unpack RocksDB's native library,
      // which is larger than the limit.
      limitFiles(child);
      @Nullable String line;
      while ((line = child.readLine()) != null) {
        if (line.matches("\\d+")) {
          acknowledged = Long.parseLong(line);
        } else {
          errors.add(line);
        }
      }
    }
    String stopped =
        "the store in " + directory + " can no longer be used, because a commit failed";
    assertThat(errors).hasSize(3);
    assertThat(errors.getFirst())
        .startsWith("cannot write to the store in " + directory + ": ")
        .endsWith("; allow larger files");
    assertThat(errors.subList(1, 3)).containsExactly(stopped, stopped);
    assertThat(acknowledged).isPositive();
    Opening opening = Opening.of(directory);
    assertWhole(Objects.requireNonNull(opening.contents()), acknowledged, acknowledged + 1);
  }

  private static void limitFiles(Child child) throws Exception {
    Prerequisite.program("prlimit", "util-linux");
    String pid = Long.toString(child.pid());
    Process limit = new ProcessBuilder("prlimit", "--pid", pid, "--fsize=3000000:").start();
    assertThat(limit.waitFor()).isZero();
  }
}
