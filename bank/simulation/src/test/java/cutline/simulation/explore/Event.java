package cutline.simulation.explore;

import cutline.core.SnapshotId;

sealed interface Event {

  record Send(int to) implements Event {}

  record Initiate() implements Event {}

  record Arrival(int from, Entry entry) implements Event {}

  /** The deadline of a snapshot that this process initiated has passed. */
  record GiveUp(SnapshotId id) implements Event {}

  /**
   * Makes all changes since the last commit durable, and then sends the entries that had to wait
   * for this commit.
   */
  record Commit() implements Event {}

  record Crash() implements Event {}
}
