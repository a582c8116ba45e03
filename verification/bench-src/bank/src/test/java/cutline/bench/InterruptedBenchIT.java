package cutline.bench;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.command.ExitCode;
import cutline.cli.testing.Program;
import cutline.cli.testing.SocketBank;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class InterruptedBenchIT {

  @TempDir private Path directory;

  @Test
  void anInterruptLeavesNothingRunning() throws Exception {
    Path data = Files.createDirectory(directory.resolve("data"));
    try (Program bench = start(data)) {
      bench.signal("INT");
      assertThat(bench.exitCode()).isEqualTo(ExitCode.INTERRUPTED);
      assertThat(data).isEmptyDirectory();
      assertThat(bench.process().descendants()).isEmpty();
      assertThat(bench.out()).isEmpty();
    }
  }

  /** The program {@code timeout} signals the process first, and then its whole process group. */
  @Test
  void theSameSignalMayArriveTwiceAndAtAllProcesses() throws Exception {
    Path data = Files.createDirectory(directory.resolve("data"));
    try (Program bench = start(data)) {
      String children =
          bench.process().descendants().map(each -> "" + each.pid()).collect(joining(" "));
      long pid = bench.process().pid();
      new ProcessBuilder("sh", "-c", "kill -TERM %d %d %s".formatted(pid, pid, children))
          .start()
          .waitFor();
      assertThat(bench.exitCode()).isEqualTo(ExitCode.TERMINATED);
      assertThat(data).isEmptyDirectory();
    }
  }

  private Program start(Path data) throws IOException {
    Program bench =
        Program.start(
            directory,
            Map.of(),
            Program.script(
                "verification/bench",
                "transfers.durable.2",
                "--seconds",
                "3600",
                "--data",
                data.toString()));
    Awaitility.await()
        .atMost(SocketBank.TIMEOUT)
        .pollInterval(Duration.ofMillis(20))
        .until(() -> stores(data) == 2);
    return bench;
  }

  private static long stores(Path data) throws Exception {
    try (Stream<Path> files = Files.walk(data)) {
      return files.filter(file -> file.endsWith("CURRENT")).count();
    } catch (UncheckedIOException e) {
      // A file was deleted while the directory was being read.
      return 0;
    }
  }
}
