package cutline.simulation;

import cutline.core.Channel;
import cutline.core.SnapshotId;
import cutline.core.SnapshotResult;
import java.util.ArrayList;
import java.util.List;

/**
 * Compares a complete snapshot with what the {@link Oracle} knows was sent and received before the
 * cut.
 */
final class SnapshotCheck {

  private final Oracle oracle;
  private final SnapshotResult<TracedState, TracedTransfer> snapshot;
  private final SnapshotId id;

  private SnapshotCheck(
      Oracle oracle, SnapshotResult<TracedState, TracedTransfer> snapshot, SnapshotId id) {
    this.oracle = oracle;
    this.snapshot = snapshot;
    this.id = id;
  }

  static void check(
      Oracle oracle, SnapshotResult<TracedState, TracedTransfer> snapshot, SnapshotId id) {
    SnapshotCheck check = new SnapshotCheck(oracle, snapshot, id);
    for (int from = 0; from < oracle.topology.size(); from++) {
      for (int to : oracle.topology.outgoing(from)) {
        check.channelIsExact(check.state(from), check.state(to));
      }
    }
    check.totalIsExact();
  }

  private TracedState state(int process) {
    TracedState state = snapshot.states().get(oracle.name(process));
    if (state == null || state.process != process) {
      throw Law.SNAPSHOT_EXACT.broken("snapshot %s has no state for %s", id, oracle.name(process));
    }
    return state;
  }

  private void channelIsExact(TracedState sender, TracedState receiver) {
    String from = oracle.name(sender.process);
    String to = oracle.name(receiver.process);
    List<TracedTransfer> sent = sender.sentTo(receiver.process);
    List<TracedTransfer> arrived = receiver.receivedFrom(sender.process);
    for (TracedTransfer transfer : arrived) {
      if (!sent.contains(transfer)) {
        throw broken(
            Law.CUT_CONSISTENT,
            transfer,
            ("%1$s counted $%2$d in its balance, but %3$s sent it after its own cut: %1$s recorded"
                    + " its state too late")
                .formatted(to, transfer.amount(), from));
      }
    }
    List<TracedTransfer> crossing = new ArrayList<>(sent);
    crossing.removeAll(arrived);
    List<TracedTransfer> recorded =
        snapshot.channels().getOrDefault(new Channel(from, to), List.of());
    for (TracedTransfer transfer : recorded) {
      if (!sent.contains(transfer)) {
        throw broken(
            Law.CHANNEL_STATE_EXACT,
            transfer,
            ("%1$s counted $%2$d as in flight, but %3$s sent it after its own cut: %1$s kept"
                    + " recording after the marker")
                .formatted(to, transfer.amount(), from));
      }
      if (arrived.contains(transfer)) {
        throw broken(
            Law.CHANNEL_STATE_EXACT,
            transfer,
            "$%d from %s is counted twice: as in flight and in the balance of %s"
                .formatted(transfer.amount(), from, to));
      }
    }
    for (TracedTransfer transfer : crossing) {
      if (!recorded.contains(transfer)) {
        throw broken(
            Law.CHANNEL_STATE_EXACT,
            transfer,
            "$%d is missing: %s sent it before its own cut, %s received it after its own cut"
                .formatted(transfer.amount(), from, to));
      }
    }
    boolean isExact =
        oracle.isFifo(sender.process, receiver.process)
            ? recorded.equals(crossing)
            : recorded.size() == crossing.size();
    if (!isExact) {
      throw Law.CHANNEL_STATE_EXACT.broken(
          "in snapshot %s, the messages from %s to %s are duplicated or out of order: %s",
          id, from, to, recorded.stream().map(oracle::describe).toList());
    }
  }

  private BrokenLaw.Found broken(Law law, TracedTransfer transfer, String sentence) {
    return law.broken("in snapshot %s, %s (%s)", id, sentence, oracle.describe(transfer));
  }

  private void totalIsExact() {
    long balances = snapshot.states().values().stream().mapToLong(TracedState::balance).sum();
    long inFlight =
        snapshot.channels().values().stream()
            .flatMap(List::stream)
            .mapToLong(TracedTransfer::amount)
            .sum();
    if (balances + inFlight != oracle.total) {
      throw Law.SNAPSHOT_EXACT.broken(
          "snapshot %s adds up to $%d, but the total is $%d",
          id, balances + inFlight, oracle.total);
    }
  }
}
