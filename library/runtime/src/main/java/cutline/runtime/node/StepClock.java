package cutline.runtime.node;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Tells a step when to leave the remaining work to later steps. */
final class StepClock {

  /** For virtual time, in which a step takes no time. */
  static final StepClock NONE = new StepClock(() -> 0);

  static final long TARGET = Duration.ofMillis(10).toNanos();
  static final long LIMIT = Duration.ofMillis(100).toNanos();
  static final long VERY_SLOW = Duration.ofSeconds(1).toNanos();

  private final LongSupplier elapsed;

  /** {@code elapsed} returns the nanoseconds since the step began. */
  StepClock(LongSupplier elapsed) {
    this.elapsed = elapsed;
  }

  long elapsed() {
    return elapsed.getAsLong();
  }

  /** Returns whether the step should end after its current group of entries or tasks. */
  boolean isOutOfTime() {
    return elapsed() > TARGET;
  }

  /**
   * Returns whether work that began at this {@link #elapsed} time is too slow to finish a group.
   */
  boolean isOverdue(long start) {
    return elapsed() - start > LIMIT;
  }

  boolean isVerySlow() {
    return elapsed() > VERY_SLOW;
  }
}
