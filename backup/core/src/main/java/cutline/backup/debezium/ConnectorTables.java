package cutline.backup.debezium;

import cutline.backup.model.Database;
import cutline.backup.model.Exclusions;
import cutline.backup.model.Manifest;
import cutline.backup.model.SavedConnector;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The outboxes and heartbeat tables, to which a restore and its connectors write. */
public final class ConnectorTables {

  private ConnectorTables() {}

  /** Returns SQL expressions for their oids. */
  public static List<String> of(Manifest manifest, Database database) {
    return connectors(manifest, database)
        .flatMap(each -> Stream.concat(each.outboxes().stream(), each.heartbeatTables().stream()))
        .map(OutboxTable::oid)
        .toList();
  }

  /** Returns only the heartbeat tables. */
  public static Exclusions heartbeats(Manifest manifest, Database database) {
    return new Exclusions(
        List.of(),
        connectors(manifest, database)
            .flatMap(each -> each.heartbeatTables().stream())
            .map(table -> Pattern.quote(table.toString()))
            .toList());
  }

  private static Stream<SavedConnector> connectors(Manifest manifest, Database database) {
    return manifest.connectors().stream().filter(each -> each.database().equals(database.name()));
  }
}
