package cutline.bench;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

final class SnapshotTimes {

  private static final int MAX_JVMS = 4;

  /**
   * How many times to alternate between two measured actions, so that changes in the machine's
   * speed affect both actions equally.
   */
  private static final int TURNS = 10;

  private static final Duration MAX_WINDOW = Duration.ofSeconds(2);

  private static final int STEADY_WINDOWS = 4;
  private static final int MAX_WINDOWS = 30;
  private static final double STEADY_RATIO = 0.95;

  /**
   * How long to pause before each snapshot, so that the bank's threads go to sleep, as they do in
   * an idle bank.
   */
  private static final Duration SLEEP = Duration.ofMillis(10);

  private SnapshotTimes() {}

  static void measure(Setting setting) throws Exception {
    for (int branches : new int[] {2, 4, 8, 16, 32, 64, 128}) {
      if (setting.wants("snapshot.idle." + branches) || setting.wants("floor." + branches)) {
        idle(setting, branches);
      }
    }
    if (setting.wants("snapshot.tls-ratio")) {
      if (setting.tls().isGiven()) {
        secured(setting);
      } else {
        System.err.println("snapshot.tls-ratio is skipped: it needs certificates (--tls)");
      }
    }
    if (setting.wants("snapshot.durable.4")) {
      busy(setting, "snapshot.durable.4", setting.directory());
    }
    if (setting.wants("snapshot.loaded.4")) {
      busy(setting, "snapshot.loaded.4", null);
    }
  }

  private static void idle(Setting setting, int branches) throws Exception {
    int jvms = Math.min(branches, MAX_JVMS);
    try (MeasuredBank bank = new MeasuredBank(setting, branches, jvms, null, 1, MeasuredBank.IDLE);
        Floor floor = new Floor(branches)) {
      inTurns(
          setting, "snapshot.idle." + branches, bank::snapshot, "floor." + branches, floor::round);
    }
  }

  private static void secured(Setting setting) throws Exception {
    try (MeasuredBank plain = new MeasuredBank(setting.withoutTls(), 4, null, MeasuredBank.IDLE);
        MeasuredBank secured = new MeasuredBank(setting, 4, null, MeasuredBank.IDLE)) {
      warmUp(plain::snapshot, setting.each());
      warmUp(secured::snapshot, setting.each());
      double ratio =
          inTurns(
              setting,
              "snapshot.plain.4",
              () -> afterSleep(plain),
              "snapshot.tls.4",
              () -> afterSleep(secured));
      setting.figures().print("snapshot.tls-ratio", ratio, "ratio", 1);
    }
  }

  private static Duration afterSleep(MeasuredBank bank) throws InterruptedException {
    Thread.sleep(SLEEP);
    return bank.snapshot();
  }

  private static void busy(Setting setting, String name, @Nullable Path directory)
      throws Exception {
    try (MeasuredBank bank =
        new MeasuredBank(
            setting,
            4,
            directory,
            directory == null ? MeasuredBank.FULL_LOAD : MeasuredBank.IDLE)) {
      warmUp(bank::snapshot, setting.each());
      Histogram nanos = new Histogram(3);
      take(bank::snapshot, setting.each(), nanos);
      setting.figures().printPercentiles(name, nanos);
    }
  }

  /**
   * Measures two actions alternately. Returns the median time of {@code other}, divided by the
   * median time of {@code action}.
   */
  static double inTurns(
      Setting setting,
      String name,
      Callable<Duration> action,
      String otherName,
      Callable<Duration> other)
      throws Exception {
    warmUp(action, setting.each());
    warmUp(other, setting.each());
    Histogram nanos = new Histogram(3);
    Histogram otherNanos = new Histogram(3);
    for (int turn = 0; turn < TURNS; turn++) {
      take(action, setting.each().dividedBy(TURNS), nanos);
      take(other, setting.each().dividedBy(TURNS), otherNanos);
    }
    setting.figures().printPercentiles(name, nanos);
    setting.figures().printPercentiles(otherName, otherNanos);
    return (double) otherNanos.getValueAtPercentile(50) / nanos.getValueAtPercentile(50);
  }

  /**
   * Repeats an action until it stops getting faster, because a JVM needs about ten seconds of
   * processor time to compile the code.
   */
  private static void warmUp(Callable<Duration> action, Duration each) throws Exception {
    Duration third = each.dividedBy(3);
    Duration window = third.compareTo(MAX_WINDOW) < 0 ? third : MAX_WINDOW;
    double best = Double.MAX_VALUE;
    int steady = 0;
    for (int i = 0; i < MAX_WINDOWS && steady < STEADY_WINDOWS; i++) {
      Histogram nanos = new Histogram(3);
      take(action, window, nanos);
      double median = nanos.getValueAtPercentile(50);
      steady = median > STEADY_RATIO * best ? steady + 1 : 0;
      best = Math.min(best, median);
    }
  }

  private static void take(Callable<Duration> action, Duration time, Histogram nanos)
      throws Exception {
    long end = System.nanoTime() + time.toNanos();
    do {
      nanos.recordValue(action.call().toNanos());
    } while (System.nanoTime() < end);
  }
}
