package cutline.backup.debezium;

import cutline.backup.model.Database;
import cutline.backup.model.Manifest;
import cutline.backup.model.SavedConnector;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The tables that are written to after their database is restored, as SQL expressions for their
 * oids.
 *
 * @param outboxes a replay writes to these, but leaves their content as it was
 * @param heartbeats the restored connectors write to these
 */
public record ConnectorTables(List<String> outboxes, List<String> heartbeats) {

  public static ConnectorTables of(Manifest manifest, Database database) {
    List<String> outboxes = new ArrayList<>();
    List<String> heartbeats = new ArrayList<>();
    for (SavedConnector connector : manifest.connectors()) {
      if (connector.database().equals(database.name())) {
        connector.outboxes().forEach(table -> outboxes.add(OutboxTable.oid(table)));
        connector.heartbeatTables().forEach(table -> heartbeats.add(OutboxTable.oid(table)));
      }
    }
    outboxes.removeAll(heartbeats);
    return new ConnectorTables(outboxes, heartbeats);
  }

  public List<String> all() {
    return Stream.concat(outboxes.stream(), heartbeats.stream()).toList();
  }
}
