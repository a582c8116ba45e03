package cutline.trace;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the log of one process line by line, across all its incarnations. If event numbers are
 * missing, the reader inserts a {@link EventDetails.Gap}. If a line was cut off because the process
 * died, the reader skips this line.
 */
public final class LocalLogReader {

  private final String process;
  private final LogHeader header;
  private final GapDetector numbering = new GapDetector();
  private @Nullable EventLogException unreadable;

  public LocalLogReader(String process, LogHeader header) {
    this.process = process;
    this.header = header;
  }

  public static LocalLog read(Path file) throws EventLogException {
    return TextLines.read(file, LocalLogReader::read);
  }

  static LocalLog read(TextLines lines) throws EventLogException, IOException {
    LocalLogReader reader = null;
    List<LocalEvent> all = new ArrayList<>();
    for (String text = lines.next(); text != null; text = lines.next()) {
      if (reader == null) {
        LogLine first = LogLine.parse(lines.where(), text);
        LogHeader header = first.header(LocalLog.SCHEMA);
        reader = new LocalLogReader(first.process("process", header.processes()), header);
      }
      all.addAll(reader.line(lines.where(), text));
      if (all.size() > EventLogReader.MAX_EVENTS) {
        throw lines.error("there are more than %,d events".formatted(EventLogReader.MAX_EVENTS));
      }
    }
    if (reader == null) {
      throw lines.isEmpty(LocalLog.SCHEMA);
    }
    if (!lines.isCutOff()) {
      reader.requireReadable();
    }
    return new LocalLog(reader.header, reader.process, all);
  }

  /**
   * Parses a line and returns its events. If the line is not valid JSON, the exception is delayed
   * until the next call, because the process may have died while writing the line. No exception is
   * thrown if the following line is the header of a new incarnation.
   *
   * @param where the file and the line number, for the start of error messages
   */
  public List<LocalEvent> line(String where, String text) throws EventLogException {
    LogLine line;
    try {
      line = LogLine.parse(where, text);
    } catch (EventLogException e) {
      requireReadable();
      unreadable = e;
      return List.of();
    }
    if (line.optionalText("schema") != null) {
      // This line is the header of a new incarnation. An unreadable line just before it is not an
      // error, because the previous incarnation may have died while writing that line.
      unreadable = null;
      requireSame(line);
      return List.of();
    }
    requireReadable();
    long at = line.number("at", 0);
    LocalEvent event = new LocalEvent(process, at, line.details(header.processes()));
    Long number = line.optionalNumber("number", 1);
    if (number == null) {
      return List.of(event);
    }
    if (number < numbering.next()) {
      throw line.error(
          "\"number\" is %d, but must be at least %d: the process has started over, or two"
                  .formatted(number, numbering.next())
              + " processes are writing to the same file");
    }
    EventDetails.Gap gap = numbering.take(number);
    return gap == null ? List.of(event) : List.of(new LocalEvent(process, at, gap), event);
  }

  private void requireReadable() throws EventLogException {
    if (unreadable != null) {
      throw unreadable;
    }
  }

  private void requireSame(LogLine line) throws EventLogException {
    LogHeader other = line.header(LocalLog.SCHEMA);
    String name = line.text("process");
    if (!other.equals(header) || !name.equals(process)) {
      throw line.error(
          ("the line is from %s in %s, but the lines above are from %s in %s; each process needs its"
                  + " own file")
              .formatted(
                  LogLine.shown(name),
                  LogLine.shown(other.bank()),
                  LogLine.shown(process),
                  LogLine.shown(header.bank())));
    }
  }
}
