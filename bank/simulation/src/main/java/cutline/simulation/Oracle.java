package cutline.simulation;

import cutline.bank.domain.Transfer;
import cutline.core.Channel;
import cutline.core.ChannelOrder;
import cutline.core.Marker;
import cutline.core.SnapshotId;
import cutline.core.SnapshotResult;
import cutline.core.Topology;
import cutline.runtime.encoding.MalformedException;
import cutline.simulation.plan.Operation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Records all transfers and states in a simulated world, and checks the {@link Law}s against these
 * records. It doesn't rely on anything that the tested code reports.
 */
final class Oracle {

  final Topology topology;
  final long total;
  private final List<TracedTransfer> transfers;

  private final List<TracedState> states;
  private final TracedState[] current;
  private final TracedState[] durable;

  /**
   * The state of each process at the start of its epoch. It is needed because markers count only
   * the messages sent in the current epoch.
   */
  private final TracedState[] epochStart;

  final List<SnapshotResult<TracedState, TracedTransfer>> complete;
  private final Set<SnapshotId> toBeRestored;
  boolean areFailuresOver;
  boolean hasKeyedState = true;

  Oracle(Topology topology, List<Long> openingBalances) {
    this.topology = topology;
    this.total = openingBalances.stream().mapToLong(Long::longValue).sum();
    this.transfers = new ArrayList<>();

    this.states = new ArrayList<>();
    this.complete = new ArrayList<>();
    this.toBeRestored = new HashSet<>();
    int size = topology.size();
    for (int process = 0; process < size; process++) {
      states.add(TracedState.first(process, process, size, openingBalances.get(process)));
    }
    this.current = states.toArray(TracedState[]::new);
    this.durable = current.clone();
    this.epochStart = current.clone();
  }

  Oracle(Oracle other, int process) {
    this.topology = other.topology;
    this.total = other.total;
    this.transfers = other.transfers;

    this.states = other.states;
    this.complete = other.complete;
    this.toBeRestored = other.toBeRestored;
    this.current = other.current.clone();
    this.current[process] = other.durable[process];
    this.durable = other.durable.clone();
    this.epochStart = other.epochStart.clone();
    this.areFailuresOver = true;
    this.hasKeyedState = other.hasKeyedState;
  }

  /** Expects a process to start from the beginning, because its store is empty. */
  void forget(int process) {
    current[process] = first(process);
    durable[process] = first(process);
  }

  TracedState first(int process) {
    return states.get(process);
  }

  TracedState current(int process) {
    return current[process];
  }

  TracedTransfer transfer(int id) throws MalformedException {
    if (id < 0 || id >= transfers.size()) {
      throw new MalformedException("this message was never sent");
    }
    return transfers.get(id);
  }

  TracedState state(int id) throws MalformedException {
    if (id < 0 || id >= states.size()) {
      throw new MalformedException("no process was ever in this state");
    }
    return states.get(id);
  }

  TracedTransfer sending(int from, int to, Transfer transfer, Operation.Manner manner) {
    int number = current[from].countSentTo(to) + 1;
    TracedTransfer traced =
        new TracedTransfer(transfers.size(), from, to, number, transfer, manner);
    transfers.add(traced);
    return traced;
  }

  void sent(TracedTransfer transfer) {
    enter(current[transfer.from()].sent(states.size(), transfer));
  }

  TracedState noted(int process) {
    enter(current[process].noted(states.size(), hasKeyedState ? states.size() : 0));
    return current[process];
  }

  void requireDurable(TracedState confirmed) {
    if (durable[confirmed.process].id < confirmed.id) {
      throw Law.DURABLE_BEFORE_SENT.broken(
          "%s was told that its change is durable, but the change is not", name(confirmed.process));
    }
  }

  void undone(TracedState before) {
    current[before.process] = before;
  }

  private void enter(TracedState next) {
    states.add(next);
    current[next.process] = next;
  }

  void received(int process, int from, TracedTransfer transfer) {
    if (!(transfer.to() == process && transfer.from() == from)) {
      throw Law.CHANNEL_COMPLETE.broken(
          "%s received %s on the channel from %s", name(process), describe(transfer), name(from));
    }
    if (current[process].receivedFrom(from).contains(transfer)) {
      throw Law.APPLIED_ONCE.broken("%s applied %s twice", name(process), describe(transfer));
    }
    enter(current[process].received(states.size(), transfer));
  }

  void requireBalance(int process, long balance) {
    long expected = current[process].balance;
    if (balance != expected) {
      throw Law.MONEY_CONSERVED.broken(
          "%s has $%d, but its transfers add up to $%d", name(process), balance, expected);
    }
  }

  void markerSent(int process, int to, Marker marker) {
    int sent = current[process].countSentTo(to) - epochStart[process].countSentTo(to);
    if (marker.messagesBefore() != sent) {
      throw Law.MARKER_COUNT_EXACT.broken(
          "the marker of snapshot %s on %s counts %d messages, but %s had sent %d before its cut",
          marker.id(),
          new Channel(name(process), name(to)),
          marker.messagesBefore(),
          name(process),
          sent);
    }
  }

  void committed(int process, int state, boolean startsEpoch) {
    durable[process] = states.get(state);
    if (startsEpoch) {
      epochStart[process] = durable[process];
    }
  }

  void mayBeRestored(SnapshotId snapshot) {
    toBeRestored.add(snapshot);
  }

  void restored(int process, TracedState state) {
    boolean isAllowed =
        complete.stream()
            .filter(snapshot -> toBeRestored.contains(snapshot.id()))
            .anyMatch(snapshot -> snapshot.states().get(name(process)) == state);
    if (!isAllowed) {
      throw Law.RESTORE_EXACT.broken(
          "%s restored a state with $%d that no requested snapshot contains",
          name(process), state.balance);
    }
    current[process] = state;
  }

  void started(int process, TracedState state) {
    if (state != durable[process]) {
      throw Law.DURABLE_BEFORE_SENT.broken(
          "%s restarted with $%d, but its last commit had $%d",
          name(process), state.balance, durable[process].balance);
    }
    current[process] = state;
  }

  void replace(int process, Oracle other) {
    current[process] = other.current[process];
  }

  /**
   * Checks that no transfer was lost and that the balances add up to the bank's total. Call this
   * only when no messages are in flight.
   */
  void atRest() {
    atRestWithout(-1);
    long sum = 0;
    for (TracedState state : current) {
      sum += state.balance;
    }
    if (sum != total) {
      throw Law.MONEY_CONSERVED.broken(
          "everything has settled, but the balances add up to $%d instead of $%d", sum, total);
    }
  }

  void atRestWithout(int absent) {
    for (TracedState sender : current) {
      for (int to : topology.outgoing(sender.process)) {
        if (to != absent) {
          requireAllArrived(sender, current[to]);
        }
      }
    }
  }

  private void requireAllArrived(TracedState sender, TracedState receiver) {
    List<TracedTransfer> sent = sender.sentTo(receiver.process);
    List<TracedTransfer> arrived = receiver.receivedFrom(sender.process);
    for (TracedTransfer transfer : sent) {
      if (!arrived.contains(transfer)) {
        throw Law.CHANNEL_COMPLETE.broken(
            "everything has settled, but %s never received %s",
            name(receiver.process), describe(transfer));
      }
    }
    for (TracedTransfer transfer : arrived) {
      if (!sent.contains(transfer)) {
        throw Law.DURABLE_BEFORE_SENT.broken(
            "everything has settled, but %s has received %s, which %s has no record of",
            name(receiver.process), describe(transfer), name(sender.process));
      }
    }

    if (isFifo(sender.process, receiver.process) && !arrived.equals(sent)) {
      throw Law.CHANNEL_COMPLETE.broken(
          "%s received the messages from %s out of order: %s",
          name(receiver.process),
          name(sender.process),
          arrived.stream().map(this::describe).toList());
    }
  }

  boolean isFifo(int from, int to) {
    return topology.order(from, to) == ChannelOrder.FIFO;
  }

  String name(int process) {
    return topology.name(process);
  }

  String describe(TracedTransfer transfer) {
    return "message %d of %s ($%d)"
        .formatted(
            transfer.number(),
            new Channel(name(transfer.from()), name(transfer.to())),
            transfer.amount());
  }
}
