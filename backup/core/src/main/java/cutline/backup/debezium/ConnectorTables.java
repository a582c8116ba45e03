package cutline.backup.debezium;

import cutline.backup.model.Database;
import cutline.backup.model.Manifest;
import java.util.List;
import java.util.stream.Stream;

/** The outboxes and heartbeat tables, to which a restore and its connectors write. */
public final class ConnectorTables {

  private ConnectorTables() {}

  /** Returns SQL expressions for their oids. */
  public static List<String> of(Manifest manifest, Database database) {
    return manifest.connectors().stream()
        .filter(each -> each.database().equals(database.name()))
        .flatMap(each -> Stream.concat(each.outboxes().stream(), each.heartbeatTables().stream()))
        .map(OutboxTable::oid)
        .toList();
  }
}
