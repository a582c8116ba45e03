package cutline.bench;

import cutline.cli.command.ThisProgram;
import java.io.IOException;

/** Measures how long the program takes to start, and how long a killed branch takes to recover. */
final class StartUp {

  private static final int RUNS = 21;
  private static final int KILLS = 11;
  private static final int ACCOUNTS = 1_000_000;

  private StartUp() {}

  static void measure(Setting setting) throws Exception {
    ProcessBuilder program =
        new ProcessBuilder(ThisProgram.command("--version"))
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    setting.figures().print("start-up.p50", Rounds.of(RUNS, () -> millis(program)), "ms");
  }

  static double millis(ProcessBuilder program) throws IOException, InterruptedException {
    long start = System.nanoTime();
    int exitCode = program.start().waitFor();
    if (exitCode != 0) {
      throw new IOException("the measured program exited with " + exitCode);
    }
    return (System.nanoTime() - start) / 1e6;
  }

  static void recovery(Setting setting) throws Exception {
    try (MeasuredBank bank =
        new MeasuredBank(setting, 2, 2, setting.directory(), ACCOUNTS, MeasuredBank.BUSY)) {
      Rounds millis =
          Rounds.of(
              KILLS,
              () -> {
                var _ = bank.snapshot();
                return bank.recover().toNanos() / 1e6;
              });
      setting.figures().print("recovery." + ACCOUNTS, millis, "ms");
    }
  }
}
