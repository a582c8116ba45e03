package cutline.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.cli.command.ExitCode;
import cutline.cli.testing.Program;
import cutline.cli.testing.SocketBank;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class ChaosIT {

  private static final long MINUTES = 5;

  @TempDir private Path directory;
  private Path temporary = Path.of("");
  private @Nullable Program chaos;

  @BeforeEach
  void makeTemporary() throws IOException {
    temporary = Files.createDirectory(directory.resolve("tmp"));
  }

  @AfterEach
  void close() {
    if (chaos != null) {
      chaos.close();
    }
  }

  private Program start(String... options) throws IOException {
    Program started =
        Program.start(
            directory,
            Map.of("CUTLINE_JAVA_OPTS", "-Djava.io.tmpdir=" + temporary),
            Program.script("verification/chaos", options));
    chaos = started;
    return started;
  }

  private static long number(String json, String field) {
    Matcher number = Pattern.compile("\"" + field + "\":(\\d+)[,}]").matcher(json);
    assertThat(number.find()).as("%s in %s", field, json).isTrue();
    return Long.parseLong(number.group(1));
  }

  private void assertNothingIsLeft(List<ProcessHandle> branches) {
    await()
        .atMost(SocketBank.TIMEOUT)
        .untilAsserted(() -> assertThat(branches).noneMatch(ProcessHandle::isAlive));
    // RocksDB's native library may stay, because the next process will use it again.
    assertThat(temporary.toFile().list())
        .allMatch(name -> name.startsWith("cutline-rocksdb-"))
        .hasSizeLessThanOrEqualTo(1);
  }

  @Test
  void nothingIsLostWhenBranchesAreKilled() throws Exception {
    int kills = 4;
    Program running = start("--branches", "3", "--kills", "" + kills, "--seed", "7", "--json");
    running.awaitErr("kill 1/%d .*".formatted(kills));
    List<ProcessHandle> branches = running.process().descendants().toList();
    assertThat(running.process().waitFor(MINUTES, TimeUnit.MINUTES)).isTrue();
    assertThat(running.process().exitValue()).as("%s", running.err()).isZero();
    assertThat(running.err()).contains("Bank of 3 branches · total $3,000 · seed 7");
    assertThat(running.err()).anyMatch(line -> line.startsWith("kill %d/%<d  ".formatted(kills)));
    assertThat(running.out()).hasSize(1);
    String json = running.out().getFirst();
    assertThat(json).startsWith("{\"schema\":\"cutline.chaos/1\",\"branches\":3,\"seed\":7,");
    assertThat(number(json, "kills")).isEqualTo(kills);
    assertThat(number(json, "inconsistent")).isZero();
    assertThat(number(json, "lost")).isZero();
    assertThat(number(json, "duplicated")).isZero();
    assertThat(number(json, "snapshotsLate")).isZero();
    assertThat(number(json, "snapshotsUndecided")).isZero();
    assertThat(number(json, "finalTotal")).isEqualTo(3_000);
    assertThat(number(json, "transfers")).isGreaterThan(100);
    long completed = number(json, "snapshotsCompleted");
    assertThat(completed).isPositive();
    assertThat(number(json, "withMoneyInFlight")).isGreaterThan(completed * 3 / 10);
    assertNothingIsLeft(branches);
  }

  @Test
  void aSignalStopsTheCommandAndAllItsProcesses() throws Exception {
    Program running = start("--branches", "2", "--kills", "1000", "--seed", "5");
    running.awaitErr("kill 1/1,000 .*");
    List<ProcessHandle> branches = running.process().descendants().toList();
    assertThat(branches).isNotEmpty();
    assertThat(running.signal("INT").exitCode()).isEqualTo(ExitCode.INTERRUPTED);
    assertThat(running.out()).isEmpty();
    assertNothingIsLeft(branches);
  }

  @Test
  void refusesInvalidOptions() throws Exception {
    Program refused = start("--branches", "1");
    assertThat(refused.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(refused.err()).contains("verification/chaos: --branches must be between 2 and 26");
  }
}
