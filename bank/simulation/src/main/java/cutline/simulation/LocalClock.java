package cutline.simulation;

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
   * Returns the virtual time at which this clock shows {@code local}, or {@code Long.MAX_VALUE} if
   * it never does.
   */
  long whenShows(long local) {
    if (local <= base) {
      return since;
    }
    if (rate == 0 || local == Long.MAX_VALUE) {
      return Long.MAX_VALUE;
    }
    return since + (local - base + rate - 1) / rate;
  }
}
