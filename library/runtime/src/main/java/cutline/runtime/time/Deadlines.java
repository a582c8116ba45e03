package cutline.runtime.time;

/**
 * The two special deadlines. Each part of a process that waits for a time has a method {@code
 * dueAt}, which returns when it has work next, in nanoseconds since an arbitrary origin. Any time
 * that has passed means at once. The engine's next step is the earliest of them all.
 */
public final class Deadlines {

  /** The time of work that isn't planned. */
  public static final long NEVER = Long.MAX_VALUE;

  /** The time of work that needn't wait. */
  public static final long AT_ONCE = Long.MIN_VALUE;

  private Deadlines() {}
}
