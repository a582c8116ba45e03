package cutline.bank.domain;

import java.time.Duration;

/** A range of durations, including both ends, between zero and one day. */
public record DurationRange(Duration min, Duration max) {

  public static final DurationRange NONE = new DurationRange(Duration.ZERO, Duration.ZERO);

  public DurationRange {
    if (min.isNegative() || max.compareTo(min) < 0 || max.compareTo(Duration.ofDays(1)) > 0) {
      throw new IllegalArgumentException("invalid durations: from %s to %s".formatted(min, max));
    }
  }

  public boolean isNone() {
    return max.isZero();
  }
}
