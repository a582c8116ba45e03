package cutline.bench;

import cutline.cli.command.CommandException;
import cutline.cli.command.ExitCode;
import cutline.cli.command.ThisProgram;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Compares snapshots of a bank with checkpoints of an Apache Flink job ({@code
 * verification/benchmarks/flink}). The job implements the same bank, with a parallel task for each
 * branch.
 */
final class FlinkComparison {

  private static final int BRANCHES = 4;
  private static final int ACCOUNTS = 1_000;

  private FlinkComparison() {}

  static void measure(Setting setting) throws Exception {
    Path jar =
        ThisProgram.repository()
            .map(root -> root.resolve("verification/benchmarks/flink/target/flink.jar"))
            .orElse(null);
    if (jar == null || !Files.isRegularFile(jar)) {
      System.err.println(
          "peers.flink is skipped: to build it, run"
              + " `./mvnw -Ppeers -pl verification/benchmarks/flink package`");
      return;
    }
    Process flink = start(jar, Files.createTempDirectory(setting.directory(), "flink"));
    try (BufferedReader answers = flink.inputReader(StandardCharsets.UTF_8);
        PrintWriter commands = new PrintWriter(flink.outputWriter(StandardCharsets.UTF_8), true);
        MeasuredBank bank =
            new MeasuredBank(
                setting, BRANCHES, BRANCHES, null, ACCOUNTS / BRANCHES, MeasuredBank.FULL_LOAD)) {
      // Make transfers before taking snapshots, because the Flink job also makes transfers before
      // its checkpoints.
      Thread.sleep(setting.each().dividedBy(2));
      bank.load(false);
      double ratio =
          SnapshotTimes.inTurns(
              setting,
              "peers.cutline.snapshot.idle.4",
              bank::snapshot,
              "peers.flink.checkpoint",
              () -> checkpoint(commands, answers));
      setting.figures().print("peers.flink.checkpoint.ratio", ratio, "ratio", 1);
    } finally {
      flink.destroyForcibly().waitFor();
    }
  }

  private static Process start(Path jar, Path directory) throws IOException {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "-Xlog:disable",
            "-Xlog:all=warning:stderr",
            "-jar",
            jar.toString(),
            "" + BRANCHES,
            "" + ACCOUNTS,
            directory.toString())
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }

  private static Duration checkpoint(PrintWriter commands, BufferedReader answers)
      throws IOException, CommandException {
    commands.println("checkpoint");
    String nanos = answers.readLine();
    if (nanos == null) {
      throw new CommandException(
          ExitCode.CONFIGURATION, "peers.flink: Flink has stopped; see the output above");
    }
    return Duration.ofNanos(Long.parseLong(nanos));
  }
}
