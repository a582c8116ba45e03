package cutline.trace;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads either kind of log: one event log, or the log of each process. */
public final class LogFiles {

  private LogFiles() {}

  public static EventLog read(List<Path> files) throws EventLogException {
    if (files.size() == 1) {
      return TextLines.read(files.getFirst(), LogFiles::readEither);
    }
    List<LocalLog> logs = new ArrayList<>();
    for (Path file : files) {
      logs.add(LocalLogReader.read(file));
    }
    return LocalLog.merge(logs);
  }

  private static EventLog readEither(TextLines lines) throws EventLogException, IOException {
    return LocalLog.SCHEMA.equals(lines.schema())
        ? LocalLog.merge(List.of(LocalLogReader.read(lines)))
        : EventLogReader.read(lines);
  }
}
