package cutline.trace;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The log of a single process. Times are in microseconds since 1970. */
public record LocalLog(LogHeader header, String process, List<LocalEvent> events) {

  public static final String SCHEMA = "cutline.observations/1";

  private static final int MAX_HELD = EventLogReader.MAX_EVENTS;

  public LocalLog {
    events = List.copyOf(events);
  }

  /**
   * Merges the logs of several processes into one log in causal order. If a process's log is
   * missing, a {@link EventDetails.Gap} takes its place.
   */
  public static EventLog merge(List<LocalLog> logs) throws EventLogException {
    LogHeader header = logs.getFirst().header();
    Set<String> missing = new LinkedHashSet<>(header.processes().names());
    long events = 0;
    for (LocalLog log : logs) {
      if (!log.header().equals(header)) {
        throw new EventLogException(
            "the logs of %s and %s are from different banks"
                .formatted(logs.getFirst().process(), log.process()));
      }
      if (!missing.remove(log.process())) {
        throw new EventLogException("there are two logs from " + log.process());
      }
      events += log.events().size();
    }
    long max = EventLogReader.maxEvents(header.processes());
    if (events > max) {
      throw new EventLogException(
          "together, the logs have %,d events, but the maximum is %,d for %d processes"
              .formatted(events, max, header.processes().size()));
    }
    List<Event> merged = new ArrayList<>();
    Collector collector = new Collector(header.processes(), header.order(), MAX_HELD, merged::add);
    for (String process : missing) {
      collector.take(new LocalEvent(process, 0, new EventDetails.Gap("its log is missing")));
    }
    List<LocalEvent> all = byTime(logs);
    long start = all.isEmpty() ? 0 : all.getFirst().at();
    for (LocalEvent each : all) {
      collector.take(new LocalEvent(each.process(), each.at() - start, each.details()));
    }
    collector.finish();
    return new EventLog(header, merged);
  }

  /**
   * Sorts the events of all processes by time. Events of the same process stay in order, even if
   * its clock was set back.
   */
  private static List<LocalEvent> byTime(List<LocalLog> logs) {
    List<LocalEvent> all = new ArrayList<>();
    for (LocalLog log : logs) {
      long at = 0;
      for (LocalEvent each : log.events()) {
        at = Math.max(at, each.at());
        all.add(new LocalEvent(each.process(), at, each.details()));
      }
    }
    all.sort(Comparator.comparingLong(LocalEvent::at));
    return all;
  }
}
