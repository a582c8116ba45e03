package cutline.runtime.process.status;

import cutline.core.SnapshotId;
import org.jspecify.annotations.Nullable;

/**
 * Knows whether the process may act. Two things can keep it from that: its peers, if they haven't
 * vouched for its store, and a restore. {@link CallAdmission} says what that means for a call.
 */
public final class Status {

  /** If several states apply, the first counts. */
  public enum State {
    /** A peer has shown that the store isn't the newest. */
    OUTDATED,
    /** Some peers have yet to vouch for the store, or to connect. */
    WAITING,
    /** The process has agreed to a restore, which would undo anything that it does now. */
    RESTORING,
    /** The process confirms calls, and runs its ticks and timers. */
    RUNNING
  }

  private State byPeers = State.WAITING;
  private String reason = "";
  private @Nullable SnapshotId restoring;

  /** Creates the status of a process that has just started, and so is waiting. */
  public Status() {}

  /** Returns the present state. Only the process's own thread may ask. */
  public State state() {
    return byPeers == State.RUNNING && restoring != null ? State.RESTORING : byPeers;
  }

  /** Sets the state that the peers allow, with a sentence that says why. */
  public void setByPeers(State state, String why) {
    byPeers = state;
    reason = why;
  }

  /** Returns whether the peers allow the process to act, even if a restore doesn't. */
  public boolean isCurrent() {
    return byPeers == State.RUNNING;
  }

  /** Returns why the process isn't {@linkplain #isCurrent current}. */
  String reason() {
    return reason;
  }

  /** Returns the snapshot that the process has agreed to restore, if any. */
  public @Nullable SnapshotId restoring() {
    return restoring;
  }

  /** Notes that the process has agreed to a restore; {@code null} once that is over. */
  public void setRestoring(@Nullable SnapshotId snapshot) {
    restoring = snapshot;
  }

  /** Returns the reason to give for refusing work during a restore of this snapshot. */
  public static String inProgress(SnapshotId snapshot) {
    return "a restore of snapshot " + snapshot + " is in progress";
  }
}
