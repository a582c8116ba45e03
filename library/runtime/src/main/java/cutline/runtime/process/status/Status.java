package cutline.runtime.process.status;

import cutline.core.SnapshotId;
import org.jspecify.annotations.Nullable;

/**
 * Says whether the process may act. Two things can keep it from that: the start-up check, which
 * sets the {@link State}, and a restore. {@link CallAdmission} says what that means for a call.
 */
public final class Status {

  /** How far the start-up check has come. */
  public enum State {
    /** A peer remembers something that the store lacks. The process only exchanges probes. */
    STALE,
    /** Some peers haven't verified the store yet. The process only exchanges probes. */
    PROBING,
    /** The process connects to its peers and handles their messages, but confirms nothing yet. */
    CONNECTING,
    /** The process confirms calls, and runs its ticks and timers. */
    RUNNING
  }

  private State state = State.PROBING;
  private String reason = "";
  private @Nullable SnapshotId restoring;
  private volatile boolean wasRunningAtCommit;

  /** Creates the status of a process that has just started. */
  public Status() {}

  /** Sets the state, with a sentence that says why the process isn't running. */
  public void set(State next, String why) {
    state = next;
    reason = why;
  }

  /** Returns how far the start-up check has come. */
  public State state() {
    return state;
  }

  /** Returns why the process isn't running; empty if it is. */
  public String reason() {
    return reason;
  }

  /** Returns whether the process has passed the start-up check. */
  public boolean isRunning() {
    return state == State.RUNNING;
  }

  /** Shows other threads the present state, once everything that has led to it is durable. */
  public void publish() {
    wasRunningAtCommit = isRunning();
  }

  /**
   * Like {@link #isRunning}, for any thread. It changes only after the commit. Otherwise, a rollout
   * could stop the next node while this one's store still counts as moved, and a crash would then
   * leave both down.
   */
  public boolean wasRunningAtCommit() {
    return wasRunningAtCommit;
  }

  /** Returns whether the process may complete handshakes, and deliver messages. */
  public boolean mayConnect() {
    return state == State.CONNECTING || state == State.RUNNING;
  }

  /** Returns whether the process may still pass the start-up check without an operator's help. */
  public boolean isWaiting() {
    return state == State.PROBING || state == State.CONNECTING;
  }

  /**
   * Returns the snapshot that the process has agreed to restore, if any. The restore would undo
   * whatever the process does meanwhile, so it starts no new work.
   */
  public @Nullable SnapshotId restoring() {
    return restoring;
  }

  /** Sets the snapshot that the process has agreed to restore; {@code null} once that is over. */
  public void setRestoring(@Nullable SnapshotId snapshot) {
    restoring = snapshot;
  }

  /** Returns the reason to give for refusing work during a restore of this snapshot. */
  public static String inProgress(SnapshotId snapshot) {
    return "a restore of snapshot " + snapshot + " is in progress";
  }
}
