package cutline.core;

/** The answer to a request to start a snapshot. */
public sealed interface Initiation {

  /** The initiator has recorded its state and sent its markers. */
  record Started(SnapshotId id) implements Initiation {}

  /** The process can't start a snapshot now. {@code reason} says why, in a sentence. */
  record Busy(String reason) implements Initiation {}
}
