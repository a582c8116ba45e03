package cutline.core;

/**
 * The progress that a process has made in recording one undecided snapshot, in a form that can be
 * stored. Each array has one element per process, in the order of the {@link Topology}.
 *
 * @param announced the message count in each sender's marker, or -1 if the marker hasn't arrived
 * @param arrived the number of messages received from each sender, counting only messages sent
 *     before the sender's cut
 * @param recorded the total number of messages recorded as in flight
 */
@SuppressWarnings("ArrayRecordComponent") // Safe because these records are never compared.
public record RecordingState(
    SnapshotId id, long[] announced, long[] arrived, long recorded, boolean failed) {}
