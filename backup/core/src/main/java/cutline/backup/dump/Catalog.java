package cutline.backup.dump;

import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import cutline.backup.model.Database;
import cutline.backup.postgres.Row;
import cutline.backup.postgres.Session;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The parts of a database's schema that must not change between a snapshot and its dump. A table
 * that was truncated or rewritten would be empty in the dump. If an object was renamed or dropped,
 * {@code pg_dump} would mix the old and the new schema, and the restore would fail.
 */
public record Catalog(Database database, Set<Entry> entries) {

  /**
   * An object in the database.
   *
   * @param affectsData whether a change matters even after {@code pg_dump} has locked the tables
   *     and read the schema
   * @param details a string that changes when the object changes
   */
  private record Entry(String name, boolean affectsData, String details) {}

  private static final String QUERY =
      """
      SELECT name, affects_data, o::text AS details FROM (
        SELECT oid, relnamespace, relname, relkind IN ('c', 'S'), concat(CASE WHEN relkind IN ('r', 'S') THEN relfilenode END,
          ARRAY(SELECT attname FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 ORDER BY attnum)) FROM pg_class c
        UNION ALL SELECT e.oid, typnamespace, typname, true, enumlabel::text FROM pg_enum e JOIN pg_type t ON t.oid = enumtypid
        UNION ALL SELECT oid, typnamespace, typname, false, '' FROM pg_type WHERE typrelid = 0 AND typelem = 0
        UNION ALL SELECT oid, pronamespace, proname, false, CASE prosrc WHEN '' THEN xmin::text END FROM pg_proc -- BEGIN ATOMIC
        UNION ALL SELECT t.oid, relnamespace, tgname, false, t.xmin::text FROM pg_trigger t JOIN pg_class c ON c.oid = tgrelid
        UNION ALL SELECT oid, stxnamespace, stxname, false, '' FROM pg_statistic_ext
        UNION ALL SELECT oid, oprnamespace, oprname, false, '' FROM pg_operator
        UNION ALL SELECT oid, opcnamespace, opcname, false, '' FROM pg_opclass
        UNION ALL SELECT oid, connamespace, conname, false, '' FROM pg_constraint
        UNION ALL SELECT oid, dictnamespace, dictname, false, '' FROM pg_ts_dict
        UNION ALL SELECT oid, collnamespace, collname, false, '' FROM pg_collation
        UNION ALL SELECT oid, cfgnamespace, cfgname, false, '' FROM pg_ts_config
        UNION ALL SELECT oid, oid, nspname, true, '' FROM pg_namespace) o (id, schema, name, affects_data, details)
      WHERE schema IN (SELECT oid FROM pg_namespace WHERE nspname NOT LIKE 'pg\\_%') ORDER BY id
      """;

  public static Catalog read(Session session) throws BackupException {
    Set<Entry> entries = new LinkedHashSet<>();
    for (Row row : session.rows(QUERY)) {
      entries.add(new Entry(row.text("name"), row.is("affects_data"), row.text("details")));
    }
    return new Catalog(session.database(), entries);
  }

  /** If {@code isOnlyData} is true, this ignores the changes that can't affect the dumped rows. */
  public void requireUnchanged(Catalog later, boolean isOnlyData) throws BackupException {
    for (Entry entry : entries) {
      if (!later.entries.contains(entry) && (entry.affectsData() || !isOnlyData)) {
        throw new BackupException(
            Kind.CHANGED,
            "%s: %s was truncated, altered or dropped during the dump"
                .formatted(database, entry.name()));
      }
    }
  }
}
