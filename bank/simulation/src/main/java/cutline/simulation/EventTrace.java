package cutline.simulation;

import cutline.bank.member.EventConverter;
import cutline.core.Topology;
import cutline.runtime.listener.ProcessEvent;
import cutline.simulation.plan.Plan;
import cutline.trace.Collector;
import cutline.trace.Event;
import cutline.trace.EventDetails;
import cutline.trace.EventLog;
import cutline.trace.EventLogReader;
import cutline.trace.GapDetector;
import cutline.trace.LocalEvent;
import cutline.trace.LogHeader;
import cutline.trace.ProcessNames;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects the event log of a simulated world. If a process dies before it has reported its last
 * events, these events are missing from the log.
 */
public final class EventTrace {

  private final LogHeader header;
  private final Topology topology;
  private final List<EventConverter<TracedState, TracedTransfer>> converters = new ArrayList<>();
  private final List<GapDetector> numberings = new ArrayList<>();
  private final List<Event> events = new ArrayList<>();
  private final Collector collector;

  public EventTrace(@Nullable String name, Plan plan) {
    this.topology = plan.topology();
    ProcessNames processes = new ProcessNames(topology.names());
    long total = plan.openingBalances().stream().mapToLong(Long::longValue).sum();
    this.header = new LogHeader(name, processes, plan.seed(), total, topology.order());
    this.collector =
        new Collector(processes, header.order(), EventLogReader.MAX_EVENTS, events::add);
    for (long opening : plan.openingBalances()) {
      converters.add(new EventConverter<>(opening, TracedState::balance, TracedTransfer::amount));
      numberings.add(new GapDetector());
    }
  }

  void event(int process, long at, long number, ProcessEvent<TracedState, TracedTransfer> event) {
    EventDetails.Gap gap = numberings.get(process).take(number);
    if (gap != null) {
      take(process, at, gap);
    }
    take(process, at, converters.get(process).details(number, event));
  }

  void take(int process, long at, EventDetails details) {
    collector.take(new LocalEvent(topology.name(process), at / 1_000, details));
  }

  /** Returns the complete log. Call this only after the simulation has ended. */
  public EventLog log() {
    collector.finish();
    return new EventLog(header, events);
  }
}
