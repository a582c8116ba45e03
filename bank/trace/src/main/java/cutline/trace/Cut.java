package cutline.trace;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The events in which the processes recorded their states for one snapshot. */
public final class Cut {

  private final String snapshot;
  private final Map<String, Event> records = new TreeMap<>();

  Cut(String snapshot) {
    this.snapshot = snapshot;
  }

  public String snapshot() {
    return snapshot;
  }

  public Map<String, Event> records() {
    return Collections.unmodifiableMap(records);
  }

  @Nullable Event put(Event record) {
    return records.put(record.process(), record);
  }

  /**
   * Whether an event happened before its process recorded its state. Returns false if the event is
   * {@code null} or the process has not recorded its state.
   */
  public boolean isBefore(@Nullable Event event) {
    if (event == null) {
      return false;
    }
    Event record = records.get(event.process());
    return record != null && event.seq() < record.seq();
  }

  /** Whether the message was in flight at the cut. */
  public boolean crossesForward(LoggedMessage message) {
    return isBefore(message.sent()) && !isBefore(message.received());
  }

  /**
   * Whether the message was received before the receiver's cut but sent after the sender's cut.
   * Such a message makes the cut inconsistent.
   */
  public boolean crossesBackward(LoggedMessage message) {
    return isAfter(message.sent()) && isBefore(message.received());
  }

  private boolean isAfter(@Nullable Event event) {
    return event != null && records.containsKey(event.process()) && !isBefore(event);
  }
}
