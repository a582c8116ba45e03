package cutline.trace;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The events of a system in causal order, so that every cause comes before its effects. */
public record EventLog(LogHeader header, List<Event> events) {

  public static final String SCHEMA = "cutline.events/1";

  public EventLog {
    events = List.copyOf(events);
  }

  public ProcessNames processes() {
    return header.processes();
  }

  public boolean mentions(String snapshot) {
    return events.stream().anyMatch(event -> event.isOf(snapshot));
  }

  /**
   * Returns the {@link Event#seq} at which to start an excerpt of {@code length} events around a
   * snapshot's cut. If {@code snapshot} is {@code null}, the first snapshot in the log is used.
   */
  public long around(@Nullable String snapshot, int length) {
    long cut =
        events.stream()
            .filter(event -> event.details() instanceof EventDetails.RecordState)
            .filter(event -> snapshot == null || event.isOf(snapshot))
            .mapToLong(Event::seq)
            .findFirst()
            .orElse(0);
    return Math.max(events.isEmpty() ? 0 : events.getFirst().seq(), cut - length / 2);
  }
}
