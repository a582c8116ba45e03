package cutline.backup.debezium;

import cutline.backup.model.BackupException;
import cutline.backup.model.Database;
import cutline.backup.model.SavedConnector.Table;
import cutline.backup.postgres.Row;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.Sql;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A table as the catalog describes it. It has no columns if it doesn't exist. */
record OutboxTable(Table table, List<Column> columns) {

  /** {@code isRequired} means that an insert must give it a value. */
  record Column(
      String name, boolean isKey, boolean isGenerated, boolean isUpdatable, boolean isRequired) {}

  private static final String COLUMNS =
      """
      SELECT attname, attgenerated <> '' AS generated, attnotnull AND NOT atthasdef AS required,
        attgenerated = '' AND attidentity <> 'a' AS updatable,
        EXISTS (SELECT FROM pg_constraint
          WHERE conrelid = attrelid AND contype = 'p' AND attnum = ANY (conkey)) AS key
      FROM pg_attribute WHERE attrelid = %s AND attnum > 0 AND NOT attisdropped ORDER BY attnum
      """;

  private static final String OID =
      """
      (SELECT t.oid FROM pg_class t JOIN pg_namespace n ON n.oid = t.relnamespace
        WHERE n.nspname = %s AND t.relname = %s)
      """;

  private static final String FIRED_IN_REPLAY =
      """
      WITH RECURSIVE parts (id) AS (
        SELECT %s UNION SELECT inhrelid FROM pg_inherits JOIN parts ON inhparent = id)
      SELECT 'trigger ' || tgname FROM pg_trigger
        WHERE tgrelid IN (TABLE parts) AND tgenabled IN ('A', 'R')
      UNION SELECT 'rule ' || rulename FROM pg_rewrite
        WHERE ev_class IN (TABLE parts) AND ev_enabled IN ('A', 'R')
      """;

  static OutboxTable read(Session session, Table table) throws BackupException {
    List<Column> columns = new ArrayList<>();
    for (Row row : session.rows(COLUMNS.formatted(oid(table)))) {
      columns.add(
          new Column(
              row.text("attname"),
              row.is("key"),
              row.is("generated"),
              row.is("updatable"),
              row.is("required")));
    }
    return new OutboxTable(table, columns);
  }

  /** Returns an SQL expression for a table's oid. */
  static String oid(Table table) {
    return OID.formatted(Sql.literal(table.schema()), Sql.literal(table.name()));
  }

  String quotedName() {
    return Sql.identifier(table.schema()) + "." + Sql.identifier(table.name());
  }

  List<String> names(Predicate<Column> which) {
    return columns.stream().filter(which).map(Column::name).toList();
  }

  boolean has(String column) {
    return columns.stream().anyMatch(each -> each.name().equals(column));
  }

  /** Returns whether a row from the WAL could still be inserted. */
  boolean fits(Map<String, @Nullable String> row) {
    return row.keySet().stream().allMatch(this::has)
        && names(column -> column.isRequired() || column.isKey()).stream()
            .allMatch(column -> row.get(column) != null);
  }

  void requireReplayable(Session session) throws BackupException {
    Database database = session.database();
    if (names(Column::isKey).isEmpty()) {
      throw database.refused(
          "needs a primary key on %s, so that its events can be replayed".formatted(table));
    }
    Optional<String> fired = session.findText(FIRED_IN_REPLAY.formatted(oid(table)));
    if (fired.isPresent()) {
      throw database.refused(
          "would fire the %s on %s again when it replays events: enable it without ALWAYS or REPLICA"
              .formatted(fired.get(), table));
    }
  }
}
