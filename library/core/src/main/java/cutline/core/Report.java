package cutline.core;

/**
 * Sent by a member to a snapshot's initiator. Contains either the member's part of the snapshot or
 * the reason why the member can't deliver its part.
 */
public sealed interface Report<S, M> permits LocalSnapshot, FailedReport {

  /** Returns the snapshot that this report belongs to. */
  SnapshotId id();

  /** Returns the name of the member that sent this report. */
  String process();
}
