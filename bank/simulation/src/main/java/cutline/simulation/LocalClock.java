package cutline.simulation;

import static cutline.runtime.time.Deadlines.NEVER;

import cutline.runtime.time.Deadlines;

/** A process's monotonic clock, which may run faster than virtual time or stand still. */
final class LocalClock {

  private long base;
  private long since;
  private int rate = 1;

  long read(long world) {
    return base + (world - since) * rate;
  }

  void setRate(int newRate, long world) {
    base = read(world);
    since = world;
    rate = newRate;
  }

  /**
   * Returns the virtual time at which this clock shows {@code local}, or {@link Deadlines#NEVER} if
   * it never does.
   */
  long whenShows(long local) {
    if (local <= base) {
      return since;
    }
    if (rate == 0 || local == NEVER) {
      return NEVER;
    }
    return since + (local - base + rate - 1) / rate;
  }
}
