package cutline.bench;

import cutline.bank.domain.DurationRange;
import cutline.bank.domain.Traffic;
import cutline.cli.command.ThisProgram;
import java.time.Duration;

final class StartUp {

  private static final int RUNS = 21;
  private static final int KILLS = 11;
  private static final int ACCOUNTS = 1_000_000;

  private static final Traffic BUSY =
      Traffic.irregular(Duration.ofNanos(100_000), DurationRange.NONE, 1, 1);

  private StartUp() {}

  static void measure(Setting setting) throws Exception {
    double[] millis = new double[RUNS];
    for (int run = -2; run < RUNS; run++) {
      long start = System.nanoTime();
      Process process =
          new ProcessBuilder(ThisProgram.command("--version"))
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      process.waitFor();
      if (run >= 0) {
        millis[run] = (System.nanoTime() - start) / 1e6;
      }
    }
    setting.figures().printMedian("start-up.p50", millis, "ms", RUNS);
  }

  static void recovery(Setting setting) throws Exception {
    double[] millis = new double[KILLS];
    try (MeasuredBank bank = new MeasuredBank(setting, 2, 2, setting.directory(), ACCOUNTS, BUSY)) {
      for (int kill = 0; kill < KILLS; kill++) {
        var _ = bank.snapshot();
        millis[kill] = bank.recover().toNanos() / 1e6;
      }
    }
    setting.figures().printMedian("recovery." + ACCOUNTS, millis, "ms", KILLS);
  }
}
