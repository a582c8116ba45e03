package cutline.operations.log;

import cutline.bank.config.ConfigurationException;
import cutline.trace.Event;
import cutline.trace.EventJson;
import cutline.trace.EventLogReader;
import cutline.trace.LogHeader;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * Writes the event log of a whole bank to a file, up to the number of events that {@link
 * EventLogReader} accepts.
 */
public final class EventLogWriter implements Consumer<Event>, AutoCloseable {

  private final LogFile file;
  private long room;

  public EventLogWriter(Path file, LogHeader header, Consumer<String> warnings)
      throws ConfigurationException {
    this.file = LogFile.create(file, warnings);
    this.room = EventLogReader.maxEvents(header.processes());
    this.file.line(EventJson.line(header));
    this.file.flush();
  }

  @Override
  public void accept(Event event) {
    if (room-- == 0) {
      file.end("it has %,d events, the maximum for a log".formatted(event.seq() - 1));
    }
    file.line(EventJson.text(event));
    file.flush();
  }

  @Override
  public void close() {
    file.close();
  }
}
