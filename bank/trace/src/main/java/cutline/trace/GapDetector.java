package cutline.trace;

import org.jspecify.annotations.Nullable;

/** Detects missing events from a process that numbers its events from 1. */
public final class GapDetector {

  private long next = 1;

  public GapDetector() {}

  public long next() {
    return next;
  }

  /**
   * Takes the number of the next event. Returns the gap before this event, or {@code null} if no
   * event is missing.
   */
  public EventDetails.@Nullable Gap take(long number) {
    long first = next;
    next = number + 1;
    if (number == first) {
      return null;
    }
    return new EventDetails.Gap(
        number == first + 1
            ? "its event %d is missing".formatted(first)
            : "its events %d to %d are missing".formatted(first, number - 1));
  }
}
