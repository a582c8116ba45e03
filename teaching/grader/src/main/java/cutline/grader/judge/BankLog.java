package cutline.grader.judge;

import cutline.core.ChannelOrder;
import cutline.grader.judge.Part.Transfer;
import cutline.grader.traffic.BankMessage.Kind;
import cutline.grader.traffic.Event;
import cutline.grader.traffic.Message;
import cutline.trace.EventDetails;
import cutline.trace.EventLog;
import cutline.trace.EventLogException;
import cutline.trace.LocalEvent;
import cutline.trace.LocalLog;
import cutline.trace.LogHeader;
import cutline.trace.ProcessNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Converts a round into an event log that shows one snapshot. Cutline doesn't see when a branch
 * records its balance, or which money it counts. So this class puts these events where they explain
 * what the branch returned.
 */
final class BankLog {

  private final Part part;
  private final List<Event> history;

  /** The positions of the transfers that come before the branch's cut. */
  private final Set<Integer> beforeCut;

  /** The positions of the transfers that the branch counted as in flight. */
  private final Set<Integer> inChannels;

  private final List<LocalEvent> events = new ArrayList<>();
  private long balance;

  private BankLog(Part part, Audit audit) {
    Explanation explanation = audit.explanation(part);
    this.part = part;
    this.history = part.history;
    this.beforeCut =
        positions(
            explanation.inBalance().stream()
                // Money that was sent after a marker may have been sent because of this cut.
                .filter(
                    each -> !each.isArrival() || each.isBeforeMarker() || each.index() < part.cut));
    this.inChannels = positions(explanation.inChannels().stream());
    this.balance = part.opening;
    addAll(true);
    if (part.cut < history.size()) {
      long recorded = explanation.inChannels().stream().mapToLong(Transfer::amount).sum();
      add(
          history.get(part.cut).at(),
          new EventDetails.RecordState(
              "" + part.snapshot,
              part.end < history.size() ? part.balance + part.channels - recorded : null));
    }
    addAll(false);
  }

  /** The log shows what the branches returned, even if no message explains a wrong sum. */
  static EventLog of(Audit audit, long snapshot) {
    Snapshots snapshots = audit.snapshots;
    LogHeader header =
        new LogHeader(
            null,
            new ProcessNames(snapshots.traffic.branches()),
            null,
            snapshots.opening().orElse(null),
            ChannelOrder.FIFO);
    try {
      return LocalLog.merge(
          snapshots.started.getOrDefault(snapshot, snapshots.parts(snapshot)).stream()
              .map(part -> new LocalLog(header, part.branch, new BankLog(part, audit).events))
              .toList());
    } catch (EventLogException e) {
      throw new AssertionError("these logs belong together", e);
    }
  }

  private static Set<Integer> positions(Stream<Transfer> transfers) {
    return transfers.map(Transfer::index).collect(Collectors.toSet());
  }

  private void addAll(boolean isBeforeCut) {
    for (int index = 0; index < history.size(); index++) {
      if (beforeCut.contains(index) == isBeforeCut) {
        add(index);
      }
    }
  }

  private void add(int index) {
    Event event = history.get(index);
    Message message = event.message();
    String id = "m" + message.number();
    String snapshot = "" + part.snapshot;
    long amount = message.value();
    if (message.isMoney() && event.isArrival()) {
      balance += amount;
      List<String> recorded = inChannels.contains(index) ? List.of(snapshot) : List.of();
      add(event.at(), new EventDetails.Receive(message.from(), id, amount, balance, recorded));
    } else if (message.isMoney()) {
      balance -= amount;
      add(event.at(), new EventDetails.Send(message.to(), id, amount, balance));
    } else if (message.isOf(Kind.MARKER, part.snapshot)) {
      add(
          event.at(),
          event.isArrival()
              ? new EventDetails.MarkerReceive(message.from(), id, snapshot)
              : new EventDetails.MarkerSend(message.to(), id, snapshot));
    } else if (index == part.end) {
      add(event.at(), new EventDetails.Complete(snapshot));
    }
  }

  private void add(long millis, EventDetails details) {
    events.add(new LocalEvent(part.branch, millis * 1_000, details));
  }
}
