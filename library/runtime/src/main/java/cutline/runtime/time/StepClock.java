package cutline.runtime.time;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Measures how long a step has taken so far. */
public final class StepClock {

  /** For virtual time, in which a step takes no time. */
  public static final StepClock NONE = new StepClock(() -> 0);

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

  /** Returns whether the step has taken long enough to endanger a handshake. */
  public boolean isVerySlow() {
    return elapsed() > VERY_SLOW;
  }
}
