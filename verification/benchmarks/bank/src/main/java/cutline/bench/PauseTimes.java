package cutline.bench;

import java.time.Duration;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;

final class PauseTimes {

  private static final Duration BUSY = Duration.ofNanos(100_000);

  /**
   * How many times to alternate between taking snapshots and halting the bank, so that changes in
   * the machine's speed affect both measurements equally.
   */
  private static final int TURNS = 4;

  private PauseTimes() {}

  static void measure(Setting setting) throws Exception {
    for (int accounts : new int[] {1, 10_000, 1_000_000}) {
      if (setting.wants("pause." + accounts) || setting.wants("stop-the-world." + accounts)) {
        measure(setting, accounts);
      }
    }
  }

  private static void measure(Setting setting, int accounts) throws Exception {
    Histogram without = new SynchronizedHistogram(3);
    Histogram with = new SynchronizedHistogram(3);
    Histogram halted = new Histogram(3);
    try (BranchPair pair =
        new BranchPair(setting.protocol(), setting.directory(), accounts, BUSY)) {
      Duration warmUp = setting.each().dividedBy(2);
      Duration turn = setting.each().dividedBy(TURNS);
      Thread.sleep(warmUp);
      // Measure the steps without snapshots first. After a snapshot, the first change to an account
      // takes longer, because the old balance must be saved.
      pair.timeSteps(without);
      Thread.sleep(turn);
      pair.timeSteps(new SynchronizedHistogram(3));
      snapshots(pair, warmUp);
      halts(pair, warmUp, new Histogram(3));
      for (int i = 0; i < TURNS; i++) {
        pair.timeSteps(with);
        snapshots(pair, turn);
        pair.timeSteps(new SynchronizedHistogram(3));
        halts(pair, turn, halted);
      }
    }
    setting.figures().printPercentiles("pause." + accounts, with);
    setting.figures().printPercentiles("pause." + accounts + ".without-snapshot", without);
    setting.figures().printPercentiles("stop-the-world." + accounts, halted);
  }

  private static void snapshots(BranchPair pair, Duration time) throws Exception {
    long end = System.nanoTime() + time.toNanos();
    do {
      var _ = pair.snapshot();
    } while (System.nanoTime() < end);
  }

  private static void halts(BranchPair pair, Duration time, Histogram nanos) throws Exception {
    long end = System.nanoTime() + time.toNanos();
    do {
      Duration still = pair.halt();
      nanos.recordValue(still.toNanos());
      Thread.sleep(still);
    } while (System.nanoTime() < end);
  }
}
