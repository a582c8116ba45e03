package cutline.backup.debezium;

import static java.util.Objects.requireNonNull;

import cutline.backup.files.BackupFiles;
import cutline.backup.model.BackupException;
import cutline.backup.model.SavedConnector;
import cutline.backup.model.SavedConnector.Table;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.MappingIterator;
import tools.jackson.databind.json.JsonMapper;

/** A row that was inserted into an outbox, with each column's text: a line in a file of events. */
record Event(Table table, Map<String, @Nullable String> row) implements WalDecoder.Change {

  interface Action {
    void run(Event event) throws BackupException;
  }

  Event {
    requireNonNull(table);
    requireNonNull(row);
  }

  /** Reads a connector's saved events, in the order of their commits. */
  static void forEach(BackupFiles backup, SavedConnector connector, Action action)
      throws BackupException, IOException {
    try (InputStream file = Files.newInputStream(backup.file(connector.file()));
        InputStream in = new GZIPInputStream(file)) {
      MappingIterator<Event> events = JsonMapper.shared().readerFor(Event.class).readValues(in);
      while (events.hasNextValue()) {
        Event event = events.nextValue();
        if (event == null || !connector.outboxes().contains(event.table())) {
          throw backup.damaged(connector.file(), "doesn't match the manifest");
        }
        action.run(event);
      }
    } catch (JacksonException e) {
      throw backup.damaged(connector.file(), "is invalid");
    }
  }

  void writeTo(OutputStream out) throws IOException {
    out.write(JsonMapper.shared().writeValueAsBytes(this));
    out.write('\n');
  }
}
