package cutline.backup.dump;

import cutline.backup.model.BackupException;
import cutline.backup.model.Database;
import cutline.backup.postgres.Row;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.Sql;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Predicate;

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
  private record Entry(String key, String name, boolean affectsData, String details) {}

  private static final String QUERY = Sql.resource("catalog.sql");

  public static Catalog read(Session session) throws BackupException {
    Set<Entry> entries = new LinkedHashSet<>();
    for (Row row : session.rows(QUERY)) {
      entries.add(
          new Entry(
              row.text("key"), row.text("name"), row.is("affects_data"), row.text("details")));
    }
    return new Catalog(session.database(), entries);
  }

  Catalog without(Set<String> keys) {
    return filter(entry -> !keys.contains(entry.key()));
  }

  /** Returns the entries whose changes can affect the dumped rows. */
  public Catalog affectingData() {
    return filter(Entry::affectsData);
  }

  private Catalog filter(Predicate<Entry> isWanted) {
    return new Catalog(database, new LinkedHashSet<>(entries.stream().filter(isWanted).toList()));
  }

  public void requireUnchanged(Catalog later) throws BackupException {
    for (Entry entry : entries) {
      if (!later.entries.contains(entry)) {
        throw DatabaseDump.disturbed(
            "%s: %s was truncated, altered or dropped during the dump"
                .formatted(database, entry.name()));
      }
    }
  }
}
