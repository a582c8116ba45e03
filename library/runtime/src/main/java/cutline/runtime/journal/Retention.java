package cutline.runtime.journal;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Decides when a reply or a settlement is old enough to be deleted.
 *
 * <p>A machine can start with a wrong date, and an early deletion lets a client pay twice. So two
 * clocks must agree: the wall clock, and the <i>running time</i>, for which this node has been up
 * in all its processes together. A crash loses some running time, which only delays a deletion.
 */
public final class Retention {

  private static final long MIN_INTERVAL = Duration.ofMinutes(1).toNanos();
  private static final long MAX_INTERVAL = Duration.ofHours(1).toNanos();

  private final long duration;
  private final LongSupplier monotonic;
  private final LongSupplier wall;
  private long offset;

  /** Both clocks return nanoseconds; the wall clock since 1970. */
  public Retention(Duration duration, LongSupplier monotonic, LongSupplier wall) {
    this.duration = duration.toNanos();
    this.monotonic = monotonic;
    this.wall = wall;
  }

  void resume(long runningTime) {
    offset = runningTime - monotonic.getAsLong();
  }

  long runningTime() {
    return monotonic.getAsLong() + offset;
  }

  long time() {
    return wall.getAsLong();
  }

  /**
   * Returns for how many more nanoseconds something from these times must be kept; at most 0 if it
   * has expired. Replies are deleted in order, so one with a date far ahead would keep all later
   * ones until the disk is full. The wall clock can therefore at most double the retention.
   */
  long remaining(long time, long runningTime) {
    long byRunningTime = duration - (runningTime() - runningTime);
    return Math.clamp(duration - (time() - time), byRunningTime, byRunningTime + duration);
  }

  /** Returns when to look for garbage again, and to store the running time. */
  long nextRound(long remaining) {
    long interval = Math.clamp(remaining, MIN_INTERVAL, MAX_INTERVAL);
    return monotonic.getAsLong() + Math.min(duration / 10, interval);
  }
}
