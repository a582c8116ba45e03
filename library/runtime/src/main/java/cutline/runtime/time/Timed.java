package cutline.runtime.time;

/**
 * A part of a process that has work to do at certain times. Times are in nanoseconds since an
 * arbitrary origin, and never decrease.
 */
public interface Timed {

  /** The time of work that isn't planned. */
  long NEVER = Long.MAX_VALUE;

  /** The time of work that needn't wait. */
  long AT_ONCE = Long.MIN_VALUE;

  /** Returns when {@link #runDue} has work next. Any time that has passed means at once. */
  long dueAt(long now);

  /** Does the work that is due, if any. This is called in every step. */
  void runDue(long now);
}
