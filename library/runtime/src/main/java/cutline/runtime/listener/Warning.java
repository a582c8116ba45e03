package cutline.runtime.listener;

import cutline.core.SnapshotId;
import org.jspecify.annotations.Nullable;

/**
 * A problem that doesn't stop an engine.
 *
 * @param kind what happened, for programs
 * @param sentence what happened, for people; the wording may change
 * @param snapshot the snapshot of a {@link Kind#SNAPSHOT_FAILED}; otherwise {@code null}
 */
public record Warning(Kind kind, String sentence, @Nullable SnapshotId snapshot) {

  /** What a warning is about. */
  public enum Kind {
    /** A peer can't be reached. */
    UNREACHABLE,
    /** One end of a connection belongs to another system, or isn't the expected process. */
    WRONG_IDENTITY,
    /** This process has confirmed nothing for a while, because it is waiting for its peers. */
    WAITING,
    /** A connection or a call was refused for any other reason. */
    REFUSED,
    /** This process's store is stale: it was started from an old copy. */
    OUTDATED_STATE,
    /** This process was started without its state, but its peers still have theirs. */
    LOST_STATE,
    /** A peer broke the protocol, so its connection was closed. */
    PROTOCOL_ERROR,
    /** Messages couldn't be delivered, and were blocked. */
    BLOCKED,
    /** A complete snapshot can no longer be restored, although it is one of the latest. */
    SNAPSHOT_EXPIRED,
    /** A restore with version 0.2.0 has forgotten more requests than that could list. */
    UNLISTED_REQUESTS,
    /** This process has given up on its part of a snapshot. */
    SNAPSHOT_FAILED
  }

  /** Creates a warning that isn't about a snapshot. */
  public Warning(Kind kind, String sentence) {
    this(kind, sentence, null);
  }
}
