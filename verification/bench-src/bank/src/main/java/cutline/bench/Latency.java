package cutline.bench;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/** Measures how long the caller of an action waits for it. */
final class Latency {

  private static final Duration ROUND = Duration.ofMillis(200);

  private final String name;
  private final Callable<Duration> action;
  private final Histogram nanos = new Histogram(3);

  Latency(String name, Callable<Duration> action) {
    this.name = name;
    this.action = action;
  }

  /**
   * Warms up by count, not until the times look steady. A JVM optimizes a method after about 5,000
   * calls, and until then, times can stay at several times their final value for many seconds.
   */
  static void warmUp(int calls, Callable<?> action) throws Exception {
    for (int i = 0; i < calls; i++) {
      var _ = action.call();
    }
  }

  /** Measures the sides alternately, and prints their times. Returns each round's median. */
  static List<Rounds> measure(Setting setting, Latency... sides) throws Exception {
    List<Rounds> medians =
        Rounds.alternate(
            setting.each().dividedBy(ROUND),
            Stream.of(sides).<Callable<Double>>map(side -> side::round).toList());
    for (int i = 0; i < sides.length; i++) {
      setting.figures().print(sides[i].name + ".p50", medians.get(i), "us");
      setting.figures().printTail(sides[i].name, sides[i].nanos);
    }
    return medians;
  }

  /** Also prints {@code one}'s time divided by {@code other}'s, as {@code one}'s ratio. */
  static void compare(Setting setting, Latency one, Latency other) throws Exception {
    List<Rounds> medians = measure(setting, one, other);
    setting.figures().print(one.name + ".ratio", medians.get(0).dividedBy(medians.get(1)), "ratio");
  }

  private double round() throws Exception {
    Histogram round = new Histogram(3);
    long end = System.nanoTime() + ROUND.toNanos();
    do {
      round.recordValue(action.call().toNanos());
    } while (System.nanoTime() < end);
    nanos.add(round);
    return round.getValueAtPercentile(50) / 1e3;
  }
}
