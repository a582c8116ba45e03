package cutline.backup.dump;

import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import cutline.backup.model.Database;
import cutline.backup.postgres.Row;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.Sql;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The parts of a database's schema that must not change between a snapshot and its dump. A table
 * that was truncated or rewritten would be empty in the dump. If an object or a role was renamed or
 * dropped, {@code pg_dump} would mix the old and the new schema, and the restore would fail.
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

  /** A role's key starts with the oid of {@code pg_authid}. */
  private static final String ROLE = "1260 ";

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

  Catalog withOnlyRoles(List<String> names) {
    return filter(entry -> !entry.key().startsWith(ROLE) || names.contains(entry.name()));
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
        if (entry.key().startsWith(ROLE)) {
          throw new BackupException(
              Kind.CHANGED,
              "%s: role %s was renamed or dropped during the dump. If logins come and go, grant privileges to their group instead"
                  .formatted(database, entry.name()));
        }
        throw DatabaseDump.disturbed(
            "%s: %s was truncated, altered or dropped during the dump"
                .formatted(database, entry.name()));
      }
    }
  }
}
