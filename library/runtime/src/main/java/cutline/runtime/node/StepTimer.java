package cutline.runtime.node;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Tells a step when to leave the remaining work to later steps. */
final class StepTimer {

  /** For virtual time, in which a step takes no time. */
  static final StepTimer NONE = new StepTimer(() -> 0);

  static final long TARGET = Duration.ofMillis(10).toNanos();
  static final long LIMIT = Duration.ofMillis(100).toNanos();
  static final long VERY_SLOW = Duration.ofSeconds(1).toNanos();

  private final LongSupplier elapsed;

  /** {@code elapsed} returns the nanoseconds since the step began. */
  StepTimer(LongSupplier elapsed) {
    this.elapsed = elapsed;
  }

  long elapsed() {
    return elapsed.getAsLong();
  }

  /** Returns whether the step should end after its current group of entries or tasks. */
  boolean isOutOfTime() {
    return elapsed() > TARGET;
  }

  /** Returns whether the step must end now, because the application is too slow for groups. */
  boolean isOverdue() {
    return elapsed() > LIMIT;
  }

  boolean isVerySlow() {
    return elapsed() > VERY_SLOW;
  }
}
