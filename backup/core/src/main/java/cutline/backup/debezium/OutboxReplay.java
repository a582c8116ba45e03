package cutline.backup.debezium;

import static java.util.Objects.requireNonNull;

import cutline.backup.debezium.OutboxTable.Column;
import cutline.backup.files.BackupFiles;
import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import cutline.backup.model.SavedConnector;
import cutline.backup.model.SavedConnector.Table;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.Sql;
import java.io.IOException;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Writes an outbox's saved events to the WAL again, without changing the table's content. */
final class OutboxReplay {

  /** Turns off triggers, rules and foreign keys. */
  private static final String BEGIN =
      "BEGIN READ WRITE; SET LOCAL session_replication_role = replica";

  /**
   * A row that is still in the table could violate a unique index together with an earlier event.
   */
  private static final String SET_ASIDE =
      "WITH gone AS (DELETE FROM %s WHERE %s RETURNING *) INSERT INTO %s TABLE gone";

  /** Inserts an event, and then deletes or updates its row as the application did. */
  private static final String REPLAY =
      """
      DELETE FROM %1$s WHERE %2$s;
      INSERT INTO %1$s (%4$s) OVERRIDING SYSTEM VALUE VALUES (%5$s);
      DELETE FROM %1$s WHERE %2$s AND NOT EXISTS (SELECT FROM %3$s WHERE %2$s);
      UPDATE %1$s t SET (%6$s) = (SELECT %6$s FROM %3$s WHERE %2$s)
        WHERE %2$s AND ROW(t.*)::text <> (SELECT ROW(k.*)::text FROM %3$s k WHERE %2$s)
      """;

  /** The table has no replica identity, or a publication's row filter uses other columns. */
  private static final Set<String> NO_REPLICA_IDENTITY = Set.of("55000", "42P10");

  private final Session session;
  private final OutboxTable outbox;
  private final List<String> key;

  /** A temporary table for the restored rows of the replayed events. */
  private final String kept;

  private OutboxReplay(Session session, Table table, int number) throws BackupException {
    this.session = session;
    outbox = OutboxTable.read(session, table);
    // Keeps its owner from adding a trigger or a partition after the check.
    session.execute("LOCK %s IN SHARE ROW EXCLUSIVE MODE".formatted(outbox.quotedName()));
    outbox.requireReplayable(session);
    key = outbox.names(Column::isKey);
    kept = "pg_temp.kept_" + number;
    session.execute(
        "CREATE TABLE %s (LIKE %s, PRIMARY KEY (%s))"
            .formatted(kept, outbox.quotedName(), names(key)));
  }

  /** Providers grant this privilege in their own ways, so only trying it tells. */
  static void requireAcl(Session server) throws BackupException {
    try {
      server.execute(BEGIN);
    } catch (BackupException e) {
      if (e.kind() != Kind.REFUSED) {
        throw e;
      }
      throw server
          .database()
          .refused(
              "doesn't let its role replay events without firing triggers: restore as a superuser, or GRANT SET ON PARAMETER session_replication_role to it");
    } finally {
      server.execute("ROLLBACK");
    }
  }

  /** Replays the events of all of a connector's outboxes, in one transaction. */
  static void run(Session session, BackupFiles backup, SavedConnector connector)
      throws BackupException, IOException {
    session.execute(SlotCopy.TEXT_FORMATS);
    session.execute(BEGIN);
    Map<Table, OutboxReplay> replays = new HashMap<>();
    for (Table table : connector.outboxes()) {
      replays.put(table, new OutboxReplay(session, table, replays.size()));
    }
    Event.forEach(
        backup, connector, event -> requireNonNull(replays.get(event.table())).setAside(event));
    Event.forEach(
        backup, connector, event -> requireNonNull(replays.get(event.table())).replay(event));
    session.execute("COMMIT");
  }

  private void setAside(Event event) throws BackupException {
    try {
      session.execute(SET_ASIDE.formatted(outbox.quotedName(), hasKeyOf(event), kept));
    } catch (BackupException e) {
      if (e.getCause() instanceof SQLException cause
          && NO_REPLICA_IDENTITY.contains(String.valueOf(cause.getSQLState()))) {
        throw session
            .database()
            .refused(
                "publishes %s in a way that forbids deletes, which a replay needs: run ALTER TABLE %s REPLICA IDENTITY FULL, and restore again"
                    .formatted(outbox.table(), outbox.quotedName()));
      }
      throw e;
    }
  }

  private void replay(Event event) throws BackupException {
    List<String> inserted =
        outbox.names(column -> !column.isGenerated() && event.row().containsKey(column.name()));
    session.execute(
        REPLAY.formatted(
            outbox.quotedName(),
            hasKeyOf(event),
            kept,
            names(inserted),
            values(inserted, event),
            names(outbox.names(Column::isUpdatable))));
  }

  private String hasKeyOf(Event event) {
    return "(%s) = (%s)".formatted(names(key), values(key, event));
  }

  private static String names(List<String> columns) {
    return columns.stream().map(Sql::identifier).collect(Collectors.joining(", "));
  }

  private static String values(List<String> columns, Event event) {
    return columns.stream()
        .map(column -> Sql.literal(event.row().get(column)))
        .collect(Collectors.joining(", "));
  }
}
