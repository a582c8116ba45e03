package cutline.trace;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads and validates a log, which may come from an untrusted source. */
public final class EventLogReader {

  public static final int MAX_EVENTS = 1_000_000;

  /**
   * The maximum number of vector clock entries in a log, which limits the memory that the log
   * needs. Every event has one entry per process.
   */
  private static final long MAX_COUNTS = 32_000_000;

  private EventLogReader() {}

  public static long maxEvents(ProcessNames processes) {
    return Math.min(MAX_EVENTS, MAX_COUNTS / processes.size());
  }

  public static EventLog read(Path file) throws EventLogException {
    return TextLines.read(file, EventLogReader::read);
  }

  /** Reads a log. Error messages start with {@code name}. */
  public static EventLog read(String name, InputStream in) throws EventLogException, IOException {
    return read(new TextLines(name, in));
  }

  static EventLog read(TextLines lines) throws EventLogException, IOException {
    LogHeader header = null;
    List<Event> events = new ArrayList<>();
    long seq = 0;
    for (String text = lines.next(); text != null; text = lines.next()) {
      if (lines.isCutOff()) {
        throw lines.error("the last line has no line break, so the log is incomplete");
      }
      LogLine line = LogLine.parse(lines.where(), text);
      if (header == null) {
        header = line.header(EventLog.SCHEMA);
        continue;
      }
      Event event = line.event(header.processes());
      if (event.seq() <= seq) {
        throw line.error(
            "\"seq\" is %d, but must be greater than %d, the \"seq\" of the previous event"
                .formatted(event.seq(), seq));
      }
      if (events.size() == maxEvents(header.processes())) {
        throw line.error(
            "there are more than %,d events (the maximum for %d processes)"
                .formatted(maxEvents(header.processes()), header.processes().size()));
      }
      seq = event.seq();
      events.add(event);
    }
    if (header == null) {
      throw lines.isEmpty(EventLog.SCHEMA);
    }
    return new EventLog(header, events);
  }
}
