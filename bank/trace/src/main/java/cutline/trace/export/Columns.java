package cutline.trace.export;

import cutline.trace.Cut;
import cutline.trace.Event;
import cutline.trace.EventDetails;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Assigns events to the columns of a diagram, so that the arrow of every message points to the
 * right. Concurrent events may share a column. In a simulation, they do so only if they happened in
 * the same tick.
 *
 * <p>A consistent cut can be drawn as a straight line, by moving all events after the cut to the
 * right (Chandy and Lamport 1985, section 4). Markers are then left out, because some would have to
 * point backwards: they are sent after one process's cut and arrive before another's.
 */
final class Columns {

  /** The length of a simulation's tick, in microseconds. */
  private static final long TICK = 1_000;

  private final Map<Long, Integer> columns = new HashMap<>();

  /** The last column used by each process. */
  private final Map<String, Integer> last = new HashMap<>();

  /** The column in which each message was sent. */
  private final Map<String, Integer> sent = new HashMap<>();

  private final Set<String> lateMessages = new HashSet<>();
  private final Set<String> lateProcesses = new HashSet<>();

  /**
   * The {@link Event#seq} of each marker's arrival that made the process record its state. The two
   * events share a column, so that the marker's arrow ends at the cut.
   */
  private final Set<Long> triggers = new HashSet<>();

  private final boolean withMarkers;
  private int count;
  private int lastSend = -1;
  private int cutColumn = -1;
  private @Nullable Event blocker;

  Columns(List<Event> events, @Nullable Cut straight, boolean isSimulated) {
    withMarkers = straight == null;
    if (straight == null) {
      findTriggers(events);
      long tick = 0;
      int first = 0;
      for (Event event : events) {
        if (isSimulated && event.at() / TICK > tick) {
          tick = event.at() / TICK;
          first = count;
        }
        place(event, first);
      }
    } else {
      Set<Long> after = after(events, straight);
      events.stream()
          .filter(event -> !after.contains(event.seq()))
          .forEach(event -> place(event, 0));
      int cut = count;
      cutColumn = cut;
      events.stream()
          .filter(event -> after.contains(event.seq()))
          .forEach(event -> place(event, cut));
    }
  }

  private void findTriggers(List<Event> events) {
    Map<String, Event> before = new HashMap<>();
    for (Event event : events) {
      Event previous = before.put(event.process(), event);
      if (previous != null
          && previous.details() instanceof EventDetails.MarkerReceive marker
          && event.details() instanceof EventDetails.RecordState record
          && marker.snapshot().equals(record.snapshot())) {
        triggers.add(previous.seq());
      }
    }
  }

  /**
   * Returns the events after the cut, and all other events that depend on an event after the cut.
   */
  private Set<Long> after(List<Event> events, Cut cut) {
    Set<Long> after = new HashSet<>();
    for (Event event : events) {
      boolean isLate = !cut.isBefore(event);
      boolean knows = lateProcesses.contains(event.process());
      if (event.details() instanceof EventDetails.Receive money) {
        knows |= lateMessages.contains(key(money.from(), event.process(), money.message()));
      }
      if (!isLate && knows && blocker == null) {
        blocker = event;
      }
      if (isLate || knows) {
        after.add(event.seq());
        lateProcesses.add(event.process());
        if (event.details() instanceof EventDetails.Send money) {
          lateMessages.add(key(event.process(), money.to(), money.message()));
        }
      }
    }
    return after;
  }

  private void place(Event event, int minColumn) {
    if (!isDrawn(event.details())) {
      return;
    }
    int column = Math.max(minColumn, last.getOrDefault(event.process(), -1) + 1);
    EventDetails.Cause cause = event.details().cause();
    if (cause != null && (withMarkers || event.details() instanceof EventDetails.Receive)) {
      String key = key(cause.from(), event.process(), cause.message());
      column = Math.max(column, sent.getOrDefault(key, -1) + 1);
    }
    if (event.details() instanceof EventDetails.Restore) {
      // The arrows of voided messages end at a restore, and must not point backward.
      column = Math.max(column, lastSend + 1);
    }
    if (event.details() instanceof EventDetails.Outgoing outgoing) {
      lastSend = Math.max(lastSend, column);
      sent.put(key(event.process(), outgoing.to(), outgoing.message()), column);
    }
    last.put(event.process(), triggers.contains(event.seq()) ? column - 1 : column);
    columns.put(event.seq(), column);
    count = Math.max(count, column + 1);
  }

  static String key(String from, String to, String message) {
    return String.join("\0", from, to, message);
  }

  private boolean isDrawn(EventDetails details) {
    return switch (details) {
      case EventDetails.ChannelClosed _,
          EventDetails.Complete _,
          EventDetails.Connect _,
          EventDetails.Disconnect _ ->
          false;
      case EventDetails.MarkerSend _, EventDetails.MarkerReceive _ -> withMarkers;
      default -> true;
    };
  }

  int count() {
    return count;
  }

  /** Returns the event's column, or -1 if the event is not drawn. */
  int of(Event event) {
    return columns.getOrDefault(event.seq(), -1);
  }

  /** Returns the column of the straight cut, or -1 if no cut is drawn straight. */
  int cutColumn() {
    return cutColumn;
  }

  /**
   * Returns the first event before the cut that depends on an event after the cut, or {@code null}
   * if there is none. Such an event makes it impossible to draw the cut as a straight line.
   */
  @Nullable Event blocker() {
    return blocker;
  }
}
