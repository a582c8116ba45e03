package cutline.simulation;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A process's balance at one moment, with all transfers that it had sent and received by then. The
 * {@link Oracle} recognizes it by its id.
 */
public final class TracedState {

  /** An immutable linked list of transfers, newest first. Successive states share their history. */
  private record History(TracedTransfer last, @Nullable History before, int size) {

    static History of(TracedTransfer last, @Nullable History before) {
      return new History(last, before, sizeOf(before) + 1);
    }

    static int sizeOf(@Nullable History history) {
      return history == null ? 0 : history.size;
    }

    static List<TracedTransfer> list(@Nullable History history) {
      List<TracedTransfer> all = new ArrayList<>();
      for (History each = history; each != null; each = each.before) {
        all.add(each.last);
      }
      return all.reversed();
    }
  }

  final int id;
  final int process;
  final long balance;

  /** Determines the keyed state; see {@link KeyedDigits}. */
  final int version;

  private final @Nullable History[] sent;
  private final @Nullable History[] received;

  private TracedState(
      int id,
      int process,
      long balance,
      int version,
      @Nullable History[] sent,
      @Nullable History[] received) {
    this.id = id;
    this.process = process;
    this.balance = balance;
    this.version = version;
    this.sent = sent;
    this.received = received;
  }

  static TracedState first(int id, int process, int processes, long balance) {
    return new TracedState(id, process, balance, 0, new History[processes], new History[processes]);
  }

  TracedState noted(int nextId, int nextVersion) {
    return new TracedState(nextId, process, balance, nextVersion, sent, received);
  }

  TracedState sent(int nextId, TracedTransfer transfer) {
    @Nullable History[] next = sent.clone();
    next[transfer.to()] = History.of(transfer, sent[transfer.to()]);
    return new TracedState(nextId, process, balance - transfer.amount(), version, next, received);
  }

  TracedState received(int nextId, TracedTransfer transfer) {
    @Nullable History[] next = received.clone();
    next[transfer.from()] = History.of(transfer, received[transfer.from()]);
    return new TracedState(nextId, process, balance + transfer.amount(), version, sent, next);
  }

  int countSentTo(int to) {
    return History.sizeOf(sent[to]);
  }

  List<TracedTransfer> sentTo(int to) {
    return History.list(sent[to]);
  }

  List<TracedTransfer> receivedFrom(int from) {
    return History.list(received[from]);
  }

  public long balance() {
    return balance;
  }
}
