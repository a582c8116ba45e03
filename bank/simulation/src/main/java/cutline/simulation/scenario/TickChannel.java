package cutline.simulation.scenario;

import static cutline.runtime.time.Deadlines.NEVER;

import cutline.core.ChannelOrder;
import cutline.core.Marker;
import cutline.core.SnapshotId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A channel in a {@link TickWorld}. Each message has a tick before which it cannot arrive. */
final class TickChannel {

  /** A message with an id such as {@code m12}. Messages are numbered in the order they are sent. */
  sealed interface Content {
    String id();
  }

  /** {@code marks} contains the snapshots for which the sender had already recorded its state. */
  record Tokens(String id, long amount, List<SnapshotId> marks) implements Content {}

  record MarkerMessage(String id, Marker marker) implements Content {}

  private record Entry(long due, Content message) {}

  final int from;
  final int to;
  private final ChannelOrder order;

  /**
   * A FIFO channel has one queue, and an unordered one has a queue for each tick. None is empty.
   */
  private final NavigableMap<Long, Deque<Entry>> queues = new TreeMap<>();

  TickChannel(int from, int to, ChannelOrder order) {
    this.from = from;
    this.to = to;
    this.order = order;
  }

  private Deque<Entry> queue(long due) {
    return queues.computeIfAbsent(order == ChannelOrder.FIFO ? 0 : due, _ -> new ArrayDeque<>());
  }

  void add(long due, Content message) {
    queue(due).add(new Entry(due, message));
  }

  void addFirst(long due, Content message) {
    queue(due).addFirst(new Entry(due, message));
  }

  /** Inserts a message ahead of all money sent since its queue's last marker. */
  void addBeforeMoney(long due, Content message) {
    long money =
        queue(due).reversed().stream().takeWhile(each -> each.message() instanceof Tokens).count();
    overtake(money, due, message);
  }

  /** Inserts a message ahead of its queue's last message. */
  void addBeforeLast(long due, Content message) {
    overtake(1, due, message);
  }

  private void overtake(long count, long due, Content message) {
    Deque<Entry> queue = queue(due);
    Deque<Entry> overtaken = new ArrayDeque<>();
    while (overtaken.size() < count && !queue.isEmpty()) {
      overtaken.addFirst(queue.removeLast());
    }
    add(due, message);
    queue.addAll(overtaken);
  }

  long due() {
    return queues.isEmpty() ? NEVER : queues.firstEntry().getValue().getFirst().due();
  }

  @Nullable Content poll(long now) {
    if (queues.isEmpty() || due() > now) {
      return null;
    }
    Deque<Entry> first = queues.firstEntry().getValue();
    if (first.size() == 1) {
      queues.pollFirstEntry();
    }
    return first.removeFirst().message();
  }
}
