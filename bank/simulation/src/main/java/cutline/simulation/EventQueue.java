package cutline.simulation;

import static cutline.runtime.time.Deadlines.NEVER;

import java.util.PriorityQueue;

/**
 * Runs a simulated world's actions in order of virtual time, in nanoseconds. Actions that are due
 * at the same time run in the order in which they were added.
 */
final class EventQueue {

  private record Entry(long at, long order, Runnable action) implements Comparable<Entry> {
    @Override
    public int compareTo(Entry other) {
      return at == other.at ? Long.compare(order, other.order) : Long.compare(at, other.at);
    }
  }

  private final PriorityQueue<Entry> entries = new PriorityQueue<>();
  private long order;
  private long now;

  long now() {
    return now;
  }

  void at(long time, Runnable action) {
    entries.add(new Entry(Math.max(time, now), order++, action));
  }

  long next() {
    Entry entry = entries.peek();
    return entry == null ? NEVER : entry.at;
  }

  void runNext() {
    Entry entry = entries.remove();
    now = entry.at;
    entry.action.run();
  }
}
