package cutline.testkit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * How long the program waits for its timers and its fakes. This sets the scale of a run: an outage
 * must outlast these waits, and so must the time to settle. All results are in nanoseconds.
 */
final class Waits {

  private static final Duration MIN_SETTLING_TIME = Duration.ofMinutes(1);

  /** A longer timer probably means "never", and would make the clock overflow. */
  private static final Duration MAX_WAIT = Duration.ofDays(400);

  private static final int WAITS_TO_SETTLE = 3;
  static final Duration MAX_SETTLING_TIME = MAX_WAIT.multipliedBy(WAITS_TO_SETTLE);

  /** The longest wait of each order of magnitude, so that frequent timers don't hide rare ones. */
  private final NavigableMap<Long, Long> longest = new TreeMap<>();

  void add(Duration wait) {
    if (wait.isPositive() && wait.compareTo(MAX_WAIT) <= 0) {
      longest.merge(Long.highestOneBit(wait.toNanos()), wait.toNanos(), Math::max);
    }
  }

  /** {@code chosen} is the user's settling time, if any. */
  long settlingTime(@Nullable Duration chosen) {
    long wait = longest.isEmpty() ? 0 : longest.lastEntry().getValue();
    return chosen != null
        ? chosen.toNanos()
        : Math.max(MIN_SETTLING_TIME.toNanos(), WAITS_TO_SETTLE * wait);
  }

  /**
   * Returns one of the waits, or a third of the settling time. That stands in for the deadlines
   * that a program only polls.
   */
  long pick(Random random, @Nullable Duration chosen) {
    long settlingTime = settlingTime(chosen);
    List<Long> waits = new ArrayList<>(longest.headMap(settlingTime, true).values());
    waits.add(settlingTime / WAITS_TO_SETTLE);
    return waits.get(random.nextInt(waits.size()));
  }
}
