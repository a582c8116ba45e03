package cutline.testkit;

import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;

/** Virtual time, in nanoseconds since the start: an event queue whose clock jumps ahead. */
final class Scheduler {

  /** Events with the same time run in the order in which they were scheduled. */
  record Event(long time, long number, Runnable action) {}

  private final NavigableSet<Event> events =
      new TreeSet<>(Comparator.comparingLong(Event::time).thenComparingLong(Event::number));

  private long now;
  private long scheduled;

  long now() {
    return now;
  }

  /** Returns how many events have been scheduled so far. */
  long events() {
    return scheduled;
  }

  Event after(long delay, Runnable action) {
    Event event = new Event(now + Math.min(delay, Long.MAX_VALUE - now), scheduled++, action);
    events.add(event);
    return event;
  }

  void cancel(Event event) {
    events.remove(event);
  }

  /** Runs the next event. If none is due by {@code end}, goes there and returns {@code false}. */
  boolean runNext(long end) {
    if (events.isEmpty() || events.first().time() > end) {
      now = Math.max(now, end);
      return false;
    }
    Event next = events.removeFirst();
    now = next.time();
    next.action().run();
    return true;
  }
}
