package cutline.simulation.bug;

import cutline.simulation.BugInjector;
import cutline.simulation.plan.ChannelMode;
import cutline.simulation.plan.EnumNames;
import java.util.Optional;

/** The mistakes that can be planted in a simulation, to show that the checks find them. */
public enum Bug {
  MARKER_OVERTAKES_MONEY,
  /** A FIFO channel delivers two messages in the wrong order. */
  FIFO_BROKEN,
  /** The first message in flight is missing from each snapshot. */
  RECORDING_STARTS_LATE,
  /**
   * A process records its state only after it has sent the markers and received another message.
   */
  STATE_RECORDED_LATE,
  /** A channel's messages are still recorded after its marker has arrived. */
  RECORDING_NOT_STOPPED,
  /** A process records its state again at every marker. */
  RECORDS_AGAIN,
  CHANNELS_NOT_RECORDED,
  FIRST_MARKER_COMPLETES,
  DUPLICATE_MARKER_RECORDS_AGAIN,
  /** Unacknowledged messages are recorded as in flight, even if they have already been received. */
  OUTBOX_COUNTED,
  /** Markers count one message too many. */
  WHITE_COUNT_OFF_BY_ONE,
  EMIT_BEFORE_COMMIT,
  NO_DEDUPLICATION,
  /** In a crash, a process loses the messages that it has recorded as in flight. */
  RECORDING_NOT_DURABLE,
  /** The balance and the count of received messages are not saved atomically. */
  BALANCE_APART_FROM_CURSOR,
  /** One process ignores the decision that a snapshot has failed. */
  ABORT_FORGOTTEN,
  /** Snapshot numbers start again from 1 after a restart. */
  ID_REUSED,
  /** Acknowledged messages are never deleted from the store. */
  OUTBOX_NEVER_TRUNCATED,
  /** Messages that a restore put back in flight are delivered again at every restart. */
  REPLAY_NOT_FORGOTTEN,
  /** A process accepts no messages while one of its own channels is full, so cycles deadlock. */
  FULL_CHANNEL_STOPS_RECEIVING,
  /** Later messages overtake a message that is blocked. */
  BLOCKED_OVERTAKEN,
  /** A process keeps only its last 16 cuts of keyed state, even if their snapshots have failed. */
  FAILURES_PUSH_OUT_CUTS,
  /** A restore erases a finished part whose decision hasn't arrived yet. */
  RESTORE_ERASES_UNDECIDED,
  /** A new or copied store skips the peers that it can't reach, as if it hadn't moved. */
  MOVED_STORE_SKIPS_PEERS,
  /** Nobody checks which start a peer remembers, so only messages can show an old copy. */
  START_NOT_CHECKED,
  /** A store that has run without peers counts as verified, so it later skips them. */
  ALONE_COUNTS_AS_VERIFIED;

  public static Bug parse(String name) {
    return EnumNames.find(Bug.class, "a bug", name);
  }

  @Override
  public String toString() {
    return EnumNames.of(this);
  }

  /**
   * Returns the reason why the bug can't have any effect on these channels, or an empty value if it
   * can.
   */
  public Optional<String> cannotShowOn(ChannelMode channels) {
    return (this == MARKER_OVERTAKES_MONEY || this == FIFO_BROKEN || this == BLOCKED_OVERTAKEN)
            && channels == ChannelMode.NON_FIFO
        ? Optional.of(this + " has no effect on non-FIFO channels, which guarantee no order")
        : Optional.empty();
  }

  public BugInjector plant() {
    return new PlantedBug(this);
  }
}
