package cutline.bank.member;

import cutline.bank.domain.BranchState;
import cutline.bank.domain.Transfer;
import cutline.core.SnapshotId;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.listener.ProcessEvent;
import cutline.trace.EventDetails;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Converts a member's events into log entries that include the balance after each event. */
public final class EventConverter<S, M> {

  private static final int MAX_TEXT = 200;

  private final ToLongFunction<? super S> balances;
  private final ToLongFunction<? super M> amounts;

  /**
   * The balance after the last event, or {@code null} if it is unknown because events were skipped.
   */
  private @Nullable Long balance;

  private long last;

  public EventConverter(
      long opening, ToLongFunction<? super S> balances, ToLongFunction<? super M> amounts) {
    this.balance = opening;
    this.balances = balances;
    this.amounts = amounts;
  }

  public static EventConverter<BranchState, Transfer> from(long opening) {
    return new EventConverter<>(opening, BranchState::balance, Transfer::amount);
  }

  /**
   * Converts the event that directly follows the previous one. If events may have been skipped,
   * call {@link #details} instead.
   */
  EventDetails next(ProcessEvent<S, M> event) {
    return details(last + 1, event);
  }

  public EventDetails details(long number, ProcessEvent<S, M> event) {
    if (number != last + 1) {
      balance = null;
    }
    last = number;
    return switch (event) {
      case ProcessEvent.Resumed<S, M>(S state, SnapshotId restored) -> {
        balance = balances.applyAsLong(state);
        yield restored == null
            ? new EventDetails.Restart(balance)
            : new EventDetails.Restore(restored.toString(), balance);
      }
      case ProcessEvent.Sent<S, M>(String to, String id, M message) ->
          new EventDetails.Send(
              to, id, amounts.applyAsLong(message), add(-amounts.applyAsLong(message)));
      case ProcessEvent.Received<S, M> received ->
          new EventDetails.Receive(
              received.from(),
              received.id(),
              amounts.applyAsLong(received.message()),
              add(amounts.applyAsLong(received.message())),
              received.inFlight().stream().map(SnapshotId::toString).toList());
      case ProcessEvent.StateRecorded<S, M>(
              SnapshotId snapshot,
              S state,
              ProcessEvent.Cause cause) -> {
        balance = balances.applyAsLong(state);
        yield new EventDetails.RecordState(
            snapshot.toString(),
            balance,
            cause == null ? null : new EventDetails.Cause(cause.from(), cause.id()));
      }
      case ProcessEvent.MarkerSent<S, M>(String to, String id, SnapshotId snapshot) ->
          new EventDetails.MarkerSend(to, id, snapshot.toString());
      case ProcessEvent.MarkerReceived<S, M>(String from, String id, SnapshotId snapshot) ->
          new EventDetails.MarkerReceive(from, id, snapshot.toString());
      case ProcessEvent.ChannelClosed<S, M>(String from, SnapshotId snapshot, _) ->
          new EventDetails.ChannelClosed(from, snapshot.toString());
      case ProcessEvent.PartComplete<S, M>(var part) ->
          new EventDetails.Complete(part.id().toString());
      case ProcessEvent.SnapshotFailed<S, M>(SnapshotId snapshot, String reason) ->
          new EventDetails.Abort(snapshot.toString(), text(reason));
    };
  }

  private static String text(String reason) {
    String line = Untrusted.line(reason);
    return line.length() <= MAX_TEXT ? line : line.substring(0, MAX_TEXT - 1) + "…";
  }

  private @Nullable Long add(long amount) {
    Long before = balance;
    balance = before == null ? null : before + amount;
    return balance;
  }
}
