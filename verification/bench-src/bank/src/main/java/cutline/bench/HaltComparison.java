package cutline.bench;

import cutline.bank.domain.DurationRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BinaryOperator;
import java.util.function.Function;

/**
 * Audits a bank with a snapshot, or by halting it until no money is in flight. Customers never make
 * up for lost time, so on both sides, any wait costs transfers.
 */
final class HaltComparison {

  static final List<Integer> DELAYS = List.of(0, 5, 10, 25, 50, 100);

  private static final int BRANCHES = 4;
  private static final Duration THINK_TIME = Duration.ofMillis(2);

  private final Setting setting;
  private final EmbeddedBank bank;
  private final ReadWriteLock doors = new ReentrantReadWriteLock(true);

  private HaltComparison(Setting setting, EmbeddedBank bank) {
    this.setting = setting;
    this.bank = bank;
  }

  static void measure(Setting setting) throws Exception {
    try (EmbeddedBank bank = new EmbeddedBank(setting.protocol(), BRANCHES, setting.directory())) {
      HaltComparison comparison = new HaltComparison(setting, bank);
      try (Customers customers = new Customers(BRANCHES, comparison::pay)) {
        Latency.warmUp(setting.warmUp() / BRANCHES, () -> bank.snapshot().plus(comparison.halt()));
        for (int millis : DELAYS) {
          if (setting.wants("audit." + millis)) {
            comparison.measure("audit." + millis, Duration.ofMillis(millis), customers);
          }
        }
      }
    }
  }

  private void measure(String name, Duration delay, Customers customers) throws Exception {
    var _ =
        bank.ask(branch ->
            branch.changeTraffic(traffic -> traffic.with(new DurationRange(delay, delay))));
    Thread.sleep(delay);
    // A snapshot takes three delays, and its decision takes another.
    Duration window = delay.multipliedBy(4).plusMillis(40);
    Rounds snapshots = new Rounds(new ArrayList<>());
    Rounds halts = new Rounds(new ArrayList<>());
    Function<Callable<?>, Callable<Double>> transfers =
        audit -> () -> TransferRates.rate(customers::done, window, window, audit);
    List<Rounds> rates =
        Rounds.alternate(
            Math.min(setting.each().dividedBy(window), 5 * setting.each().toSeconds()),
            List.of(
                transfers.apply(() -> true),
                transfers.apply(() -> snapshots.values().add(bank.snapshot().toNanos() / 1e3)),
                transfers.apply(() -> halts.values().add(halt().toNanos() / 1e3))));
    BinaryOperator<Double> lost = (without, with) -> (without - with) * window.toNanos() / 1e9;
    FigureOutput figures = setting.figures();
    figures.print(name + ".transfers", rates.get(0), "1/s");
    figures.print(name + ".snapshot.lost", rates.get(0).with(rates.get(1), lost), "count");
    figures.print(name + ".halt.lost", rates.get(0).with(rates.get(2), lost), "count");
    figures.print(name + ".snapshot.p50", snapshots, "us");
    figures.print(name + ".ratio", snapshots.dividedBy(halts), "ratio");
  }

  private void pay(int branch) throws Exception {
    doors.readLock().lock();
    try {
      bank.pay(branch).get();
    } finally {
      doors.readLock().unlock();
    }
    Thread.sleep(THINK_TIME);
  }

  private Duration halt() throws Exception {
    long start = System.nanoTime();
    doors.writeLock().lock();
    try {
      bank.readBalances();
    } finally {
      doors.writeLock().unlock();
    }
    return Duration.ofNanos(System.nanoTime() - start);
  }
}
