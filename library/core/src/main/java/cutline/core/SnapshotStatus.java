package cutline.core;

/** How a snapshot ended. */
public enum SnapshotStatus {
  /** Every member has delivered its part. */
  COMPLETE,
  /** Some parts were still missing at the deadline. */
  INCOMPLETE,
  /** The snapshot failed before its deadline, for example because a member reported a failure. */
  ABORTED
}
