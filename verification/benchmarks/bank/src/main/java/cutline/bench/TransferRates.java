package cutline.bench;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

final class TransferRates {

  static final int ROUNDS = 5;
  private static final Duration SNAPSHOT_INTERVAL = Duration.ofMillis(100);

  private final Setting setting;

  private TransferRates(Setting setting) {
    this.setting = setting;
  }

  static void measure(Setting setting) throws Exception {
    TransferRates rates = new TransferRates(setting);
    for (int branches : new int[] {2, 4, 16}) {
      rates.measure("transfers.memory." + branches, branches, null, 1);
      rates.measure("transfers.durable." + branches, branches, setting.directory(), 1);
    }
    for (int accounts : new int[] {500, 100_000}) {
      rates.measure("transfers.accounts." + accounts, 2, setting.directory(), accounts);
    }
    rates.measureSnapshots("transfers.memory.snapshot-ratio", null);
    rates.measureSnapshots("transfers.snapshot-ratio", setting.directory());
  }

  private void measure(String name, int branches, @Nullable Path directory, int accounts)
      throws Exception {
    if (!setting.wants(name)) {
      return;
    }
    try (MeasuredBank bank =
        new MeasuredBank(
            setting, branches, branches, directory, accounts, MeasuredBank.FULL_LOAD)) {
      Thread.sleep(setting.each().dividedBy(2));
      long before = bank.received();
      double[] rates = new double[ROUNDS];
      for (int round = 0; round < ROUNDS; round++) {
        rates[round] = rate(bank, setting.each().dividedBy(ROUNDS), false);
      }
      setting.figures().printMedian(name, rates, "1/s", bank.received() - before);
    }
  }

  private void measureSnapshots(String name, @Nullable Path directory) throws Exception {
    if (!setting.wants(name)) {
      return;
    }
    Duration run = Duration.ofMillis(500);
    try (MeasuredBank bank = new MeasuredBank(setting, 2, directory, MeasuredBank.FULL_LOAD)) {
      var _ = rate(bank, setting.each().dividedBy(2), true);
      double[] ratios = new double[(int) setting.each().toSeconds()];
      for (int pair = 0; pair < ratios.length; pair++) {
        boolean first = pair % 2 == 0;
        double one = rate(bank, run, first);
        double other = rate(bank, run, !first);
        ratios[pair] = first ? one / other : other / one;
      }
      setting.figures().printMedian(name, ratios, "ratio", ratios.length);
    }
  }

  static double rate(MeasuredBank bank, Duration time, boolean withSnapshots) throws Exception {
    Callable<?> action = withSnapshots ? bank::snapshot : () -> null;
    return rate(bank::received, time, SNAPSHOT_INTERVAL, action);
  }

  static double rate(Callable<Long> counter, Duration time, Duration interval, Callable<?> action)
      throws Exception {
    long start = System.nanoTime();
    long before = counter.call();
    long end = start + time.toNanos();
    for (long next = start; next < end; ) {
      var _ = action.call();
      next = Math.min(end, next + interval.toNanos());
      Thread.sleep(Duration.ofNanos(Math.max(0, next - System.nanoTime())));
    }
    return (counter.call() - before) / ((System.nanoTime() - start) / 1e9);
  }
}
