package cutline.bench;

import java.time.Duration;
import java.util.concurrent.Callable;
import org.HdrHistogram.Histogram;

/** Measures how long a branch with many accounts is unavailable while its total is read. */
final class PauseTimes {

  private static final Duration INTERVAL = Duration.ofMillis(5);

  private PauseTimes() {}

  static void measure(Setting setting) throws Exception {
    for (int accounts : new int[] {1, 10_000, 1_000_000}) {
      if (setting.wants("pause." + accounts) || setting.wants("stop-the-world." + accounts)) {
        measure(setting, accounts);
      }
    }
  }

  private static void measure(Setting setting, int accounts) throws Exception {
    try (EmbeddedBank bank =
        new EmbeddedBank(setting.protocol(), 2, setting.directory(), accounts, null)) {
      var _ = bank.ask(branch -> branch.changeTraffic(_ -> MeasuredBank.BUSY));
      Thread.sleep(setting.each());
      // Measure this first: after a snapshot, the first change to an account saves the old balance.
      setting
          .figures()
          .printPercentiles(
              "pause." + accounts + ".without-snapshot",
              bank.steps.during(() -> repeat(setting, () -> Duration.ZERO, setting.each())));
      Latency.warmUp(setting.warmUp(), bank::snapshot);
      Latency.warmUp(setting.warmUp(), () -> halt(bank));
      setting
          .figures()
          .printPercentiles(
              "pause." + accounts,
              bank.steps.during(() -> repeat(setting, bank::snapshot, Duration.ZERO)));
      setting
          .figures()
          .printPercentiles(
              "stop-the-world." + accounts, repeat(setting, () -> halt(bank), INTERVAL));
    }
  }

  private static Duration halt(EmbeddedBank bank) throws Exception {
    long start = System.nanoTime();
    var _ = bank.ask(branch -> branch.pause(true));
    bank.readBalances();
    var _ = bank.ask(branch -> branch.pause(false));
    return Duration.ofNanos(System.nanoTime() - start);
  }

  private static Histogram repeat(Setting setting, Callable<Duration> action, Duration interval)
      throws Exception {
    Histogram nanos = new Histogram(3);
    for (long end = System.nanoTime() + setting.each().toNanos(); System.nanoTime() < end; ) {
      nanos.recordValue(action.call().toNanos());
      Thread.sleep(interval);
    }
    return nanos;
  }
}
