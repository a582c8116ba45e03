package cutline.runtime.time;

/** A monotonic clock. Only drivers, such as {@code NodeDriver}, read the time. */
@FunctionalInterface
public interface Ticker {

  /**
   * Returns the time in nanoseconds since an arbitrary origin. The time is never negative, and
   * never decreases.
   */
  long nanos();

  /** Returns a ticker that follows {@link System#nanoTime} and starts at zero. */
  static Ticker system() {
    long origin = System.nanoTime();
    return () -> System.nanoTime() - origin;
  }
}
