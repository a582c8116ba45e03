package cutline.grader.proxy;

import cutline.grader.traffic.BankMessage;
import cutline.grader.traffic.BankMessage.Kind;
import cutline.grader.traffic.Event;
import cutline.grader.traffic.Message;
import cutline.grader.traffic.Occurrence;
import cutline.grader.traffic.Route;
import cutline.grader.traffic.Traffic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Collects the {@link Traffic} of a round. */
final class Recording {

  private static final int MAX_EVENTS = 40_000;
  private static final long MAX_BYTES = 4 << 20;

  /** Limits snapshots times events, because the judge needs that much memory. */
  private static final long MAX_WORK = 2_000_000;

  /** A read counts as at least this many bytes, which limits the number of waiting pieces. */
  private static final int MIN_READ = 32;

  final Map<Route, Long> unknownBytes = new HashMap<>();
  final Map<String, Long> unreachable = new TreeMap<>();
  final Set<Integer> hangUps = new HashSet<>();
  boolean usesPorts;
  volatile long now;

  private final List<Event> events = new ArrayList<>();
  private final List<Occurrence> occurrences = new ArrayList<>();
  private int messages;
  private long snapshots;
  private long bytes;

  Event sent(Route route, int connection, BankMessage content) {
    snapshots += content.kind() == Kind.INIT_SNAPSHOT ? 1 : 0;
    events.add(new Event(now, new Message(++messages, route, connection, content), false));
    return events.getLast();
  }

  void note(Occurrence.Type type) {
    occurrences.add(new Occurrence(now, type));
  }

  Event arrived(Message message) {
    events.add(new Event(now, message, true));
    return events.getLast();
  }

  /** Counts a read of {@code length} bytes that completed messages of {@code known} bytes. */
  void read(Route route, int length, long known) {
    bytes += Math.max(MIN_READ, length);
    unknownBytes.merge(route, length - known, Long::sum);
  }

  boolean isFull() {
    return events.size() >= MAX_EVENTS
        || bytes >= MAX_BYTES
        || snapshots * events.size() >= MAX_WORK;
  }

  Traffic traffic(List<String> branches) {
    return new Traffic(
        branches,
        List.copyOf(events),
        List.copyOf(occurrences),
        now,
        Map.copyOf(unknownBytes),
        new TreeMap<>(unreachable),
        Set.copyOf(hangUps),
        usesPorts,
        isFull());
  }
}
