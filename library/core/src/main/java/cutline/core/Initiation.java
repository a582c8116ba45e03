package cutline.core;

public sealed interface Initiation {

  record Started(SnapshotId id) implements Initiation {}

  /** The process can't start a snapshot now. {@code reason} says why, in a sentence. */
  record Busy(String reason) implements Initiation {}
}
