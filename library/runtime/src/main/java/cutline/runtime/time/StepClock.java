package cutline.runtime.time;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Tells a step when to leave the remaining work to later steps. */
public final class StepClock {

  /** For virtual time, in which a step takes no time. */
  public static final StepClock NONE = new StepClock(() -> 0);

  /** How long a step should take, in nanoseconds. */
  public static final long TARGET = Duration.ofMillis(10).toNanos();

  /** How long one kind of work may take in a step, in nanoseconds, even if its batch isn't full. */
  public static final long LIMIT = Duration.ofMillis(100).toNanos();

  /** A step that takes longer than this can make a handshake time out. */
  public static final long VERY_SLOW = Duration.ofSeconds(1).toNanos();

  private final LongSupplier elapsed;

  /** {@code elapsed} returns the nanoseconds since the step began. */
  public StepClock(LongSupplier elapsed) {
    this.elapsed = elapsed;
  }

  /** Returns the nanoseconds since the step began. */
  public long elapsed() {
    return elapsed.getAsLong();
  }

  /** Returns whether the step has used its {@link #TARGET}, and should end soon. */
  public boolean isPastTarget() {
    return elapsed() > TARGET;
  }

  /**
   * Returns whether work that began at this {@link #elapsed} time has used its {@link #LIMIT}, and
   * must end at once.
   */
  public boolean isPastLimit(long start) {
    return elapsed() - start > LIMIT;
  }

  /** Returns whether the step has taken long enough to endanger a handshake. */
  public boolean isVerySlow() {
    return elapsed() > VERY_SLOW;
  }
}
