package cutline.trace;

import java.util.List;

/** The events of a system in causal order, so that every cause comes before its effects. */
public record EventLog(LogHeader header, List<Event> events) {

  public static final String SCHEMA = "cutline.events/1";

  public EventLog {
    events = List.copyOf(events);
  }

  public ProcessNames processes() {
    return header.processes();
  }
}
