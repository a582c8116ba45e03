package cutline.runtime.process;

import cutline.runtime.time.StepClock;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The step that a process is taking, or has taken last: its time, its turns and its thread. */
public final class Step {

  /** The shortest {@link #turnLength}. */
  public static final long MIN_TURN = Duration.ofMillis(10).toNanos();

  /** The longest {@link #turnLength}. */
  public static final long MAX_TURN = Duration.ofMillis(100).toNanos();

  private long now;
  private StepClock clock = StepClock.NONE;
  private volatile @Nullable Thread thread;
  private long round;
  private long turnLength = MIN_TURN;
  private boolean hasRunTransaction;
  private boolean mustCommit;

  Step(long now) {
    this.now = now;
  }

  public void begin(long time, StepClock stepClock) {
    now = time;
    clock = stepClock;
    thread = Thread.currentThread();
  }

  /** Returns when the step began. Everything in a step happens at this time. */
  public long now() {
    return now;
  }

  public StepClock clock() {
    return clock;
  }

  /** Gives each kind of work a new {@link Turn}. A step does that again after a restore. */
  public void beginRound() {
    round++;
    hasRunTransaction = false;
    mustCommit = false;
  }

  long round() {
    return round;
  }

  /**
   * Returns how long a {@link Turn} lasts, in nanoseconds. If commits are slow, short turns would
   * leave a busy process waiting for its store most of the time. So a turn lasts twice as long as
   * the last commit, within limits.
   */
  long turnLength() {
    return turnLength;
  }

  /** Reports how many nanoseconds a commit has taken. */
  public void committedIn(long duration) {
    turnLength = Math.clamp(2 * duration, MIN_TURN, MAX_TURN);
  }

  public void ranTransaction() {
    hasRunTransaction = true;
  }

  /** Returns whether this round's commit already has a transaction. */
  public boolean hasRunTransaction() {
    return hasRunTransaction;
  }

  /** Ends all turns, so that the last transaction shares its commit with no later one. */
  public void requireCommit() {
    mustCommit = true;
  }

  /** Returns whether {@link #requireCommit} has ended this round's turns. */
  public boolean mustCommit() {
    return mustCommit;
  }

  public boolean isOnItsThread() {
    return Thread.currentThread().equals(thread);
  }

  public void requireItsThread() {
    if (!isOnItsThread()) {
      throw CallGuard.refusal();
    }
  }
}
