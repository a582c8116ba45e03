package cutline.core;

/** The result of an attempt to start a snapshot. */
public sealed interface Initiation {

  /** The initiator has recorded its state and sent its markers. */
  record Started(SnapshotId id) implements Initiation {}

  /** The process can't start a snapshot now. {@code reason} says why, in a sentence. */
  record Busy(String reason) implements Initiation {}
}
