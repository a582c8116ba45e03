package cutline.backup.debezium;

import cutline.backup.model.BackupException;
import cutline.backup.model.Database;
import cutline.backup.model.Manifest;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.Sql;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import tools.jackson.databind.MappingIterator;
import tools.jackson.databind.json.JsonMapper;

/**
 * Creates Debezium's slot, and writes the saved events to the log again, without changing the
 * outbox's content. A repeated restore starts over with a new slot.
 */
record OutboxReplay(Database database, Manifest.Outbox outbox) {

  /** Turns off the table's triggers and foreign keys. */
  private static final String BEGIN = "BEGIN; SET LOCAL session_replication_role = replica";

  /**
   * A row that is still in the table could violate a unique index together with an earlier event.
   */
  private static final String SET_ASIDE =
      "WITH gone AS (DELETE FROM %1$s WHERE %2$s RETURNING *) INSERT INTO pg_temp.kept TABLE gone";

  /** Inserts an event, and then deletes or updates its row as the application did. */
  private static final String REPLAY =
      """
      DELETE FROM %1$s WHERE %2$s;
      INSERT INTO %1$s (%3$s) OVERRIDING SYSTEM VALUE VALUES (%4$s);
      DELETE FROM %1$s WHERE %2$s AND NOT EXISTS (SELECT FROM pg_temp.kept WHERE %2$s);
      UPDATE %1$s t SET (%5$s) = (SELECT %5$s FROM pg_temp.kept WHERE %2$s)
        WHERE %2$s AND ROW(t.*)::text <> (SELECT ROW(k.*)::text FROM pg_temp.kept k WHERE %2$s)
      """;

  /** If the database {@code isRestored} already, an earlier run may have created the slot. */
  void check(Session server, boolean isRestored) throws BackupException {
    if (!server.is("current_setting('wal_level') = 'logical'")) {
      throw database.refused("can't have a slot for Debezium: set wal_level = logical");
    }
    if (server.is("active" + fromSlot())) {
      throw database.refused(
          "can't get the slot %s, which is in use: stop the connector".formatted(outbox.slot()));
    }
    String owner = server.findText("SELECT database" + fromSlot()).orElse("");
    if (owner.isEmpty()) {
      List<String> refusals = server.texts(SlotCopy.NO_RIGHT + SlotCopy.NO_SPARE_SLOT);
      if (!refusals.isEmpty()) {
        throw database.refused(refusals.getFirst());
      }
    } else if (!isRestored || !owner.equals(database.dbname())) {
      throw database.refused(
          "can't get the slot %s, which exists in %s: drop it, or choose another \"slot\" for this restore and its connector"
              .formatted(outbox.slot(), owner));
    }
    server.execute(BEGIN + "; ROLLBACK");
  }

  /** Returns the number of events. */
  long run(Session server, Path file) throws BackupException, IOException {
    try (Session session = Session.open(database)) {
      server.execute("SELECT"); // Throws if this run has been fenced.
      session.execute(
          "SELECT pg_drop_replication_slot(slot_name) %s AND database = current_database()"
              .formatted(fromSlot()));
      session.execute(
          "SELECT pg_create_logical_replication_slot(%s, 'pgoutput')"
              .formatted(Sql.literal(outbox.slot())));
      String table = session.text("SELECT %s::regclass".formatted(OutboxTable.oid(outbox)));
      List<String> key =
          session.texts(
              OutboxTable.columns(
                  outbox,
                  "attname",
                  "attnum IN (SELECT unnest(conkey) FROM pg_constraint WHERE conrelid = attrelid AND contype = 'p')"));
      String updatable =
          names(
              session.texts(
                  OutboxTable.columns(
                      outbox, "attname", "attgenerated = '' AND attidentity <> 'a'")));
      session.execute(
          "%s; CREATE TEMPORARY TABLE kept (LIKE %s, PRIMARY KEY (%s))"
              .formatted(BEGIN, table, names(key)));
      runForEach(file, session, row -> SET_ASIDE.formatted(table, where(key, row)));
      long count =
          runForEach(
              file,
              session,
              row ->
                  REPLAY.formatted(
                      table,
                      where(key, row),
                      names(row.keySet()),
                      values(row.keySet(), row),
                      updatable));
      session.execute("COMMIT");
      return count;
    }
  }

  private static long runForEach(
      Path file, Session session, Function<Map<String, String>, String> sql)
      throws BackupException, IOException {
    try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
      MappingIterator<Map<String, String>> rows =
          JsonMapper.shared().readerForMapOf(String.class).readValues(in);
      long count = 0;
      for (; rows.hasNextValue(); count++) {
        session.execute(sql.apply(rows.nextValue()));
      }
      return count;
    }
  }

  private static String where(List<String> key, Map<String, String> row) {
    return "(%s) = (%s)".formatted(names(key), values(key, row));
  }

  private static String names(Collection<String> columns) {
    return columns.stream().map(Sql::identifier).collect(Collectors.joining(", "));
  }

  private static String values(Collection<String> columns, Map<String, String> row) {
    return columns.stream()
        .map(column -> Sql.literal(row.get(column)))
        .collect(Collectors.joining(", "));
  }

  private String fromSlot() {
    return " FROM pg_replication_slots WHERE slot_name = " + Sql.literal(outbox.slot());
  }
}
