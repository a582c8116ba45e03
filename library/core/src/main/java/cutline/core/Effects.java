package cutline.core;

/**
 * The actions that a {@link SnapshotMachine} needs from its driver, which is the code that passes
 * events to the machine. The driver must carry out the actions in the order of the calls, and
 * finish them before it passes in the next event.
 *
 * <p><b>Persist before send:</b> nothing, not even an acknowledgement, may leave the process until
 * all earlier actions are durable.
 */
public interface Effects<M> {

  /** Records the process's current state for a snapshot. The moment of this call is the cut. */
  void recordState(SnapshotId id);

  /**
   * Sends a marker to the process with the index {@code to}, after all messages already sent on the
   * same channel.
   */
  void sendMarker(int to, Marker marker);

  /** Records a message as in flight on the channel from the process with the index {@code from}. */
  void recordMessage(SnapshotId id, int from, M message);

  /** Passes a message from the process with the index {@code from} to the application. */
  void deliver(int from, M message);

  /**
   * Ends the recording of the channel from the process with the index {@code from}, because all
   * messages in flight on this channel have been recorded.
   */
  void closeChannel(SnapshotId id, int from);

  /** Sends the initiator this process's completed part of the snapshot. */
  void complete(SnapshotId id);

  /** Tells the initiator why this process can't deliver its part of the snapshot. */
  void fail(SnapshotId id, String reason);
}
