package cutline.runtime.listener;

import cutline.core.LocalSnapshot;
import cutline.core.SnapshotId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An event in a process, as reported to a {@link ProcessObserver}. A message or marker has the same
 * {@code id} at both ends of its channel. The id consists of the epoch and a number that is unique
 * in the channel, for example {@code 0.17}.
 */
public sealed interface ProcessEvent<S, M> {

  /**
   * The process has resumed after a restart or a restore. The very first start of a process isn't
   * reported.
   *
   * @param state the current state; after a restore, this state includes the effects of the
   *     restored messages, which have just been delivered
   * @param restored the snapshot restored since the last reported event; {@code null} if none
   */
  record Resumed<S, M>(S state, @Nullable SnapshotId restored) implements ProcessEvent<S, M> {}

  /** The application has sent a message. */
  record Sent<S, M>(String to, String id, M message) implements ProcessEvent<S, M> {}

  /**
   * The application has accepted a message. {@code inFlight} lists the snapshots that recorded the
   * message as in flight.
   */
  record Received<S, M>(String from, String id, M message, List<SnapshotId> inFlight)
      implements ProcessEvent<S, M> {}

  /**
   * The process has recorded its state.
   *
   * @param cause the message whose arrival made the process record its state, because the sender
   *     had already recorded its own; the process accepts the message only after this event. {@code
   *     null} if the process initiated the snapshot or has just received a marker
   */
  record StateRecorded<S, M>(SnapshotId snapshot, S state, @Nullable Cause cause)
      implements ProcessEvent<S, M> {}

  /** A message from the process {@code from}. Its id is unique in its channel. */
  record Cause(String from, String id) {}

  /** The process has appended a marker to an outgoing channel. */
  record MarkerSent<S, M>(String to, String id, SnapshotId snapshot)
      implements ProcessEvent<S, M> {}

  /** A marker has arrived. Its consequences follow as separate events. */
  record MarkerReceived<S, M>(String from, String id, SnapshotId snapshot)
      implements ProcessEvent<S, M> {}

  /** The process has recorded all messages in flight on one incoming channel for a snapshot. */
  record ChannelClosed<S, M>(String from, SnapshotId snapshot, List<M> inFlight)
      implements ProcessEvent<S, M> {}

  /** The process has closed all incoming channels, and has reported its part. */
  record PartComplete<S, M>(LocalSnapshot<S, M> part) implements ProcessEvent<S, M> {}

  /** The process can't complete its part of a snapshot, or has learned that the snapshot failed. */
  record SnapshotFailed<S, M>(SnapshotId snapshot, String reason) implements ProcessEvent<S, M> {

    /** In a reason, precedes the comma-separated processes that missed the deadline. */
    public static final String NO_REPORT = "no report from ";

    /** The first word of the reason for a snapshot that a user has canceled. */
    public static final String CANCELED = "canceled";
  }
}
