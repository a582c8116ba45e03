package cutline.trace;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Describes an event in one English sentence. */
public final class EventText {

  private EventText() {}

  public static String line(Event event) {
    return event.process() + " " + predicate(event.details());
  }

  private static String predicate(EventDetails details) {
    return switch (details) {
      case EventDetails.Send(String to, String message, long amount, Long balance) ->
          "sent %s to %s (%s).".formatted(dollars(amount), to, message) + balance(balance);
      case EventDetails.Receive receive ->
          "received %s from %s (%s).%s%s"
              .formatted(
                  dollars(receive.amount()),
                  receive.from(),
                  receive.message(),
                  balance(receive.balance()),
                  counted(receive.recorded()));
      case EventDetails.RecordState(String snapshot, Long balance, EventDetails.Cause cause) ->
          "recorded %s for snapshot %s%s."
              .formatted(
                  balance == null ? "its state" : dollars(balance),
                  snapshot,
                  cause == null
                      ? ""
                      : ", because %s sent %s after its own cut"
                          .formatted(cause.from(), cause.message()));
      case EventDetails.MarkerSend(String to, String message, String snapshot) ->
          "sent a marker for snapshot %s to %s (%s).".formatted(snapshot, to, message);
      case EventDetails.MarkerReceive(String from, String message, String snapshot) ->
          "received a marker for snapshot %s from %s (%s).".formatted(snapshot, from, message);
      case EventDetails.ChannelClosed(String from, String snapshot) ->
          "stopped recording the channel from %s for snapshot %s.".formatted(from, snapshot);
      case EventDetails.Complete(String snapshot) ->
          "finished its part of snapshot %s.".formatted(snapshot);
      case EventDetails.Abort(String snapshot, String reason) ->
          "abandoned snapshot %s%s.".formatted(snapshot, reason == null ? "" : ": " + reason);
      case EventDetails.Kill _ -> "was killed.";
      case EventDetails.Restart(Long balance) -> "restarted." + balance(balance);
      case EventDetails.Unreachable _ -> "stopped answering.";
      case EventDetails.Reachable _ -> "answered again.";
      case EventDetails.Restore(String snapshot, Long balance) ->
          "restored snapshot %s.".formatted(snapshot) + balance(balance);
      case EventDetails.Connect(String peer) -> "connected to " + peer + ".";
      case EventDetails.Disconnect(String peer) -> "disconnected from " + peer + ".";
      case EventDetails.Gap(String reason, Long _, String from) ->
          from == null
              ? "has a gap in its log: %s.".formatted(reason)
              : "revealed a gap in %s's log: %s.".formatted(from, reason);
    };
  }

  private static String balance(@Nullable Long balance) {
    return balance == null ? "" : " Balance: " + dollars(balance);
  }

  private static String counted(List<String> snapshots) {
    return snapshots.isEmpty()
        ? ""
        : ". In flight in snapshot%s %s"
            .formatted(snapshots.size() == 1 ? "" : "s", String.join(", ", snapshots));
  }

  public static String dollars(Number amount) {
    return "$%,d".formatted(amount);
  }
}
