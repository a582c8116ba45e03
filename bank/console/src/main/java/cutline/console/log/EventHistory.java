package cutline.console.log;

import cutline.trace.Event;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The newest events of a log, and the state after each event. Events are stored in chunks. Each
 * chunk has a copy of the state before its first event, from which later states are recomputed.
 */
final class EventHistory {

  /**
   * The minimum number of events in a chunk. If the state is large, chunks are larger, so that
   * fewer copies of the state are stored.
   */
  private static final int MIN_CHUNK = 1_000;

  private record Chunk(
      LogState before, List<Event> events, Map<Long, ShownEvent.Correction> corrections) {}

  private final int limit;
  private final LogState now;
  private final TreeMap<Long, Chunk> chunks = new TreeMap<>();

  EventHistory(LogShape shape, int limit) {
    this.limit = limit;
    this.now = new LogState(shape);
    chunks.put(1L, new Chunk(now.copy(), new ArrayList<>(), new HashMap<>()));
  }

  void add(Event event) {
    if (event.seq() != now.seq() + 1) {
      throw new IllegalArgumentException(
          "event %d can't follow event %d".formatted(event.seq(), now.seq()));
    }
    List<Event> newest = chunks.lastEntry().getValue().events();
    if (newest.size() >= Math.max(MIN_CHUNK, now.messagesInFlight())) {
      newest = new ArrayList<>();
      chunks.put(event.seq(), new Chunk(now.copy(), newest, new HashMap<>()));
    }
    while (chunks.size() > 1 && event.seq() - chunks.higherKey(chunks.firstKey()) >= limit) {
      chunks.pollFirstEntry();
    }
    newest.add(event);
    ShownEvent.Correction correction = now.apply(event);
    if (correction != null) {
      chunks.lastEntry().getValue().corrections().put(event.seq(), correction);
    }
  }

  /** Adds its correction to an event, which must still be stored. */
  ShownEvent shown(Event event) {
    return new ShownEvent(
        event, chunks.floorEntry(event.seq()).getValue().corrections().get(event.seq()));
  }

  long first() {
    return chunks.firstKey();
  }

  long last() {
    return now.seq();
  }

  /**
   * Returns the current state itself and not a copy, so the next event will change the returned
   * object.
   */
  LogState now() {
    return now;
  }

  /**
   * Returns the state after event {@code seq}, which must be between {@link #first} − 1 and {@link
   * #last}.
   */
  LogState at(long seq) {
    Chunk chunk = chunks.floorEntry(Math.max(seq, first())).getValue();
    LogState state = chunk.before().copy();
    for (Event event : chunk.events()) {
      if (event.seq() > seq) {
        break;
      }
      state.apply(event);
    }
    return state;
  }

  List<Event> events(long from, long to, int max) {
    long first = Math.max(from, first());
    long end = Math.min(Math.min(to, last()), Math.addExact(first, max - 1L));
    List<Event> events = new ArrayList<>();
    if (first > end) {
      return events;
    }
    for (Map.Entry<Long, Chunk> chunk :
        chunks.subMap(chunks.floorKey(first), true, end, true).entrySet()) {
      List<Event> all = chunk.getValue().events();
      int begin = Math.toIntExact(Math.max(0, first - chunk.getKey()));
      int stop = Math.toIntExact(Math.min(all.size(), end - chunk.getKey() + 1));
      events.addAll(all.subList(begin, stop));
    }
    return events;
  }
}
