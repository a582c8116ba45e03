package cutline.bench;

import cutline.operations.TransportProtocol;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Measures transfers per second under full load, and how snapshots and UDP change that rate. */
final class TransferRates {

  private static final Duration ROUND = Duration.ofMillis(200);
  private static final Duration SNAPSHOT_INTERVAL = Duration.ofMillis(100);

  /** Cold snapshots leave work to the compiler, which mustn't fall into the other side's round. */
  private static final Duration COLD_ROUND = Duration.ofSeconds(1);

  private final Setting setting;

  private TransferRates(Setting setting) {
    this.setting = setting;
  }

  static void measure(Setting setting) throws Exception {
    TransferRates rates = new TransferRates(setting);
    for (int branches : new int[] {2, 4, 16}) {
      rates.measure("transfers.memory." + branches, branches, null);
      rates.measure("transfers.durable." + branches, branches, setting.directory());
    }
    if (setting.wants("transfers.snapshot-ratio")) {
      rates.withSnapshots();
    }
    if (setting.wants("transfers.udp-ratio")) {
      rates.overUdp();
    }
  }

  private void measure(String name, int branches, @Nullable Path directory) throws Exception {
    if (setting.wants(name)) {
      try (MeasuredBank bank = warmBank(setting, branches, directory)) {
        setting
            .figures()
            .print(
                name,
                Rounds.of(setting.each().dividedBy(ROUND), () -> rate(bank, ROUND, false)),
                "1/s");
      }
    }
  }

  /** Returns a bank whose JVMs have compiled the code for transfers, but not for snapshots. */
  private static MeasuredBank warmBank(Setting setting, int branches, @Nullable Path directory)
      throws Exception {
    MeasuredBank bank = new MeasuredBank(setting, branches, directory, MeasuredBank.FULL_LOAD);
    try {
      while (bank.received() < 200L * setting.warmUp() * branches) {
        Thread.sleep(ROUND);
      }
      return bank;
    } catch (Exception e) {
      bank.close();
      throw e;
    }
  }

  private void withSnapshots() throws Exception {
    try (MeasuredBank bank = warmBank(setting, 2, setting.directory())) {
      printRatio(
          "transfers.snapshot-ratio.cold",
          Math.min(10, setting.each().dividedBy(COLD_ROUND)),
          () -> rate(bank, COLD_ROUND, true),
          () -> rate(bank, COLD_ROUND, false));
      bank.warmUp(true);
      printRatio(
          "transfers.snapshot-ratio",
          setting.each().dividedBy(ROUND),
          () -> rate(bank, ROUND, true),
          () -> rate(bank, ROUND, false));
    }
  }

  private void overUdp() throws Exception {
    try (MeasuredBank udp = warmBank(setting.with(TransportProtocol.UDP), 2, setting.directory())) {
      udp.load(false);
      try (MeasuredBank tcp =
          warmBank(setting.with(TransportProtocol.TCP), 2, setting.directory())) {
        tcp.load(false);
        printRatio(
            "transfers.udp-ratio",
            setting.each().toSeconds(),
            () -> resumed(udp),
            () -> resumed(tcp));
      }
    }
  }

  private static double resumed(MeasuredBank bank) throws Exception {
    bank.load(true);
    double rate = rate(bank, Duration.ofSeconds(1), false);
    bank.load(false);
    return rate;
  }

  private void printRatio(String name, long rounds, Callable<Double> one, Callable<Double> other)
      throws Exception {
    List<Rounds> rates = Rounds.alternate(rounds, List.of(one, other));
    setting.figures().print(name, rates.get(0).dividedBy(rates.get(1)), "ratio");
    // Unlike the median, the totals include rare stalls.
    setting
        .figures()
        .print(name + ".total", rates.get(0).sum() / rates.get(1).sum(), "ratio", rounds);
    setting.figures().print(name + ".baseline", rates.get(1), "1/s");
  }

  private static double rate(MeasuredBank bank, Duration time, boolean withSnapshots)
      throws Exception {
    return rate(
        bank::received, time, SNAPSHOT_INTERVAL, withSnapshots ? bank::snapshot : () -> true);
  }

  /**
   * Returns a counter's increase per second, while an action runs at the start of each interval.
   */
  static double rate(Callable<Long> counter, Duration time, Duration interval, Callable<?> action)
      throws Exception {
    long before = counter.call();
    long start = System.nanoTime();
    for (long next = start; next < start + time.toNanos(); ) {
      var _ = action.call();
      next += interval.toNanos();
      TimeUnit.NANOSECONDS.sleep(next - System.nanoTime());
    }
    return (counter.call() - before) / ((System.nanoTime() - start) / 1e9);
  }
}
