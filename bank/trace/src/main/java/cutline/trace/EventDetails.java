package cutline.trace;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What happened in an event. Amounts and balances are in dollars. Every message, whether money or a
 * marker, has an id that is unique on its channel.
 */
@JsonPropertyOrder("type")
@JsonInclude(JsonInclude.Include.NON_NULL)
public sealed interface EventDetails {

  @JsonProperty
  default String type() {
    return switch (this) {
      case Send _ -> "send";
      case Receive _ -> "receive";
      case RecordState _ -> "record";
      case MarkerSend _ -> "marker-send";
      case MarkerReceive _ -> "marker-receive";
      case ChannelClosed _ -> "channel-closed";
      case Complete _ -> "complete";
      case Abort _ -> "abort";
      case Kill _ -> "kill";
      case Restart _ -> "restart";
      case Unreachable _ -> "unreachable";
      case Reachable _ -> "reachable";
      case Restore _ -> "restore";
      case Connect _ -> "connect";
      case Disconnect _ -> "disconnect";
      case Gap _ -> "gap";
    };
  }

  /** Returns the balance after the event, or {@code null} if unknown or unchanged. */
  default @Nullable Long balance() {
    return null;
  }

  /** Returns the message whose arrival caused the event, or {@code null} if there is none. */
  default @Nullable Cause cause() {
    return this instanceof Incoming incoming
        ? new Cause(incoming.from(), incoming.message())
        : null;
  }

  default long change() {
    return switch (this) {
      case Send send -> -send.amount();
      case Receive receive -> receive.amount();
      default -> 0;
    };
  }

  record Cause(String from, String message) {}

  sealed interface Outgoing extends EventDetails {

    String to();

    String message();
  }

  sealed interface Incoming extends EventDetails {

    String from();

    String message();
  }

  sealed interface OfSnapshot extends EventDetails {

    String snapshot();
  }

  record Send(String to, String message, long amount, @Nullable Long balance) implements Outgoing {}

  /**
   * A process receives money. {@code recorded} lists the snapshots that count this money as in
   * flight.
   */
  record Receive(
      String from,
      String message,
      long amount,
      @Nullable Long balance,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> recorded)
      implements Incoming {

    public Receive {
      recorded = List.copyOf(recorded);
    }
  }

  /**
   * The process makes its cut by recording its state.
   *
   * @param cause the transfer whose arrival made the process do so, because the sender had already
   *     made its cut. The process receives the transfer in a later event
   */
  record RecordState(String snapshot, @Nullable Long balance, @JsonUnwrapped @Nullable Cause cause)
      implements OfSnapshot {

    public RecordState(String snapshot, @Nullable Long balance) {
      this(snapshot, balance, null);
    }
  }

  record MarkerSend(String to, String message, String snapshot) implements Outgoing, OfSnapshot {}

  record MarkerReceive(String from, String message, String snapshot)
      implements Incoming, OfSnapshot {}

  /** The process stops recording a channel, because the channel's recorded state is complete. */
  record ChannelClosed(String from, String snapshot) implements OfSnapshot {}

  /** All incoming channels are closed, so the process's part of the snapshot is final. */
  record Complete(String snapshot) implements OfSnapshot {}

  /** The process abandons its part of a snapshot, or learns that the snapshot failed. */
  record Abort(String snapshot, @Nullable String reason) implements OfSnapshot {}

  record Kill() implements EventDetails {}

  record Restart(@Nullable Long balance) implements EventDetails {}

  /** The process has stopped answering its observer. It may be dead, cut off, or just slow. */
  record Unreachable() implements EventDetails {}

  /** The process answers its observer again. */
  record Reachable() implements EventDetails {}

  /**
   * The process restores its part of a snapshot, and receives the messages that the snapshot
   * recorded as in flight. All other messages sent before the restore are discarded.
   */
  record Restore(String snapshot, @Nullable Long balance) implements EventDetails {}

  record Connect(String peer) implements EventDetails {}

  record Disconnect(String peer) implements EventDetails {}

  /**
   * Takes the place of events that are missing from the log.
   *
   * @param from the sender of the process's next message, if the missing event is the one that sent
   *     this message; {@code null} if the process's own events are missing
   */
  record Gap(String reason, @Nullable Long balance, @Nullable String from) implements EventDetails {

    public Gap(String reason) {
      this(reason, null);
    }

    public Gap(String reason, @Nullable Long balance) {
      this(reason, balance, null);
    }

    /** Says whose events are missing, and why. {@code process} is the process of this event. */
    public String describe(String process) {
      return "the log has a gap at %s: %s".formatted(from == null ? process : from, reason);
    }
  }
}
