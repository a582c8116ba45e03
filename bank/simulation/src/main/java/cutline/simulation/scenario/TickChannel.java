package cutline.simulation.scenario;

import cutline.core.ChannelOrder;
import cutline.core.Marker;
import cutline.core.SnapshotId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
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
  private final List<Entry> entries = new ArrayList<>();

  TickChannel(int from, int to, ChannelOrder order) {
    this.from = from;
    this.to = to;
    this.order = order;
  }

  void add(long due, Content message) {
    entries.add(new Entry(due, message));
  }

  void addFirst(long due, Content message) {
    entries.addFirst(new Entry(due, message));
  }

  /** Inserts a message ahead of all money sent since the last marker. */
  void addBeforeMoney(long due, Content message) {
    int index = entries.size();
    while (index > 0 && entries.get(index - 1).message() instanceof Tokens) {
      index--;
    }
    entries.add(index, new Entry(due, message));
  }

  /** Inserts a message ahead of the last message. */
  void addBeforeLast(long due, Content message) {
    entries.add(Math.max(0, entries.size() - 1), new Entry(due, message));
  }

  private @Nullable Entry next() {
    return order == ChannelOrder.FIFO
        ? entries.isEmpty() ? null : entries.getFirst()
        : entries.stream().min(Comparator.comparingLong(Entry::due)).orElse(null);
  }

  long due() {
    Entry next = next();
    return next == null ? Long.MAX_VALUE : next.due();
  }

  @Nullable Content poll(long now) {
    Entry next = next();
    if (next == null || next.due() > now) {
      return null;
    }
    entries.remove(next);
    return next.message();
  }
}
