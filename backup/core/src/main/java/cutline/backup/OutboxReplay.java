package cutline.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.MappingIterator;
import tools.jackson.databind.json.JsonMapper;

/**
 * Creates Debezium's slot, and writes the saved events to the log again, without changing the
 * outbox's content. A repeated restore writes them once more, and consumers ignore the duplicates.
 */
record OutboxReplay(Database database, Manifest.Outbox outbox) {

  /** Turns off the table's triggers and foreign keys. */
  private static final String BEGIN = "BEGIN; SET LOCAL session_replication_role = replica";

  private static final String REPLAY =
      """
      DECLARE cutline_kept %1$s; cutline_was_kept boolean;
      BEGIN
        DELETE FROM %1$s WHERE %2$s RETURNING * INTO cutline_kept;
        cutline_was_kept := FOUND;
        INSERT INTO %1$s (%3$s) OVERRIDING SYSTEM VALUE VALUES (%4$s);
        IF cutline_was_kept THEN -- The application may have updated the row after inserting it.
          UPDATE %1$s cutline_row SET %5$s WHERE %2$s AND cutline_row::text <> cutline_kept::text;
        ELSE
          DELETE FROM %1$s WHERE %2$s;
        END IF;
      END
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
    String owner = server.text("SELECT database" + fromSlot());
    if (owner.isEmpty()) {
      List<String> refusals = server.run(SlotCopy.NO_RIGHT + SlotCopy.NO_SPARE_SLOT);
      if (!refusals.isEmpty()) {
        throw database.refused(refusals.getFirst());
      }
    } else if (!isRestored || !owner.equals(database.dbname())) {
      throw database.refused(
          "can't get the slot %s, which exists in %s: drop it, or choose another \"slot\" for this restore and its connector"
              .formatted(outbox.slot(), owner));
    }
    server.run(BEGIN + "; ROLLBACK");
  }

  /** Returns the number of events. */
  long run(Path file) throws BackupException, IOException {
    try (Session session = Session.open(database);
        InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
      session.run(
          "SELECT pg_create_logical_replication_slot(%s, 'pgoutput') WHERE NOT EXISTS (SELECT %s AND database = current_database())"
              .formatted(Session.literal(outbox.slot()), fromSlot()));
      String table = session.text("SELECT %s::regclass".formatted(outbox.oid()));
      List<String> key =
          session.run(
              outbox.columns(
                  "attname",
                  "attnum IN (SELECT unnest(conkey) FROM pg_constraint WHERE conrelid = attrelid AND contype = 'p')"));
      String assignments =
          String.join(
              ", ",
              session.run(
                  outbox.columns(
                      "format('%1$I = cutline_kept.%1$I', attname)",
                      "attgenerated = '' AND attidentity <> 'a'")));
      MappingIterator<Map<String, @Nullable String>> rows =
          JsonMapper.shared().readerFor(new TypeReference<Map<String, String>>() {}).readValues(in);
      session.run("RESET search_path; " + BEGIN);
      long count = 0;
      for (; rows.hasNextValue(); count++) {
        Map<String, @Nullable String> row = rows.nextValue();
        String where =
            key.stream()
                .map(
                    column -> Session.identifier(column) + " = " + Session.literal(row.get(column)))
                .collect(Collectors.joining(" AND "));
        String columns =
            row.keySet().stream().map(Session::identifier).collect(Collectors.joining(", "));
        String values =
            row.keySet().stream()
                .map(column -> Session.literal(row.get(column)))
                .collect(Collectors.joining(", "));
        session.run(
            "DO " + Session.literal(REPLAY.formatted(table, where, columns, values, assignments)));
      }
      session.run("COMMIT");
      return count;
    }
  }

  private String fromSlot() {
    return " FROM pg_replication_slots WHERE slot_name = " + Session.literal(outbox.slot());
  }
}
