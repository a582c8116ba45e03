package cutline.backup;

import cutline.backup.BackupException.Kind;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The parts of a database's schema that must not change between a snapshot and the end of its dump.
 * A table that was truncated or rewritten would be empty in the dump. If an object was renamed or
 * dropped, {@code pg_dump} would mix the old and the new schema, and the restore would fail.
 *
 * @param names each object's name, keyed by a text that changes if the object does
 */
record Catalog(Map<String, String> names) {

  private static final String QUERY =
      """
      SELECT o::text, name FROM (
        SELECT oid, relnamespace, relname, concat(CASE WHEN relkind IN ('r', 'S') THEN relfilenode END,
          ARRAY(SELECT attname FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 ORDER BY attnum)) FROM pg_class c
        UNION ALL SELECT oid, typnamespace, typname, '' FROM pg_type WHERE typrelid = 0 AND typelem = 0
        UNION ALL SELECT e.oid, typnamespace, typname, enumlabel::text FROM pg_enum e JOIN pg_type t ON t.oid = enumtypid
        UNION ALL SELECT oid, pronamespace, proname, '' FROM pg_proc
        UNION ALL SELECT oid, collnamespace, collname, '' FROM pg_collation
        UNION ALL SELECT oid, cfgnamespace, cfgname, '' FROM pg_ts_config
        UNION ALL SELECT oid, oid, nspname, '' FROM pg_namespace) o (id, schema, name, details)
      WHERE schema IN (SELECT oid FROM pg_namespace WHERE nspname NOT LIKE 'pg\\_%') ORDER BY id
      """;

  static Catalog read(Connection connection) throws SQLException {
    Map<String, String> names = new LinkedHashMap<>();
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(QUERY)) {
      while (row.next()) {
        names.put(row.getString(1), row.getString(2));
      }
    }
    return new Catalog(names);
  }

  void requireUnchanged(Services.Database database) throws SQLException, BackupException {
    try (Connection connection = database.connect()) {
      Map<String, String> now = read(connection).names();
      for (Map.Entry<String, String> before : names.entrySet()) {
        if (!now.containsKey(before.getKey())) {
          throw new BackupException(
              Kind.INCOMPLETE,
              before.getValue() + " was truncated, altered or dropped during the dump");
        }
      }
    }
  }
}
