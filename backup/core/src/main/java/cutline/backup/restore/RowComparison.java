package cutline.backup.restore;

import static java.util.stream.Collectors.toSet;

import cutline.backup.concurrent.Parallel;
import cutline.backup.dump.PgDump;
import cutline.backup.model.BackupException;
import cutline.backup.model.Exclusions;
import cutline.backup.postgres.DatabaseObject;
import cutline.backup.postgres.Inventory;
import cutline.backup.postgres.Scope;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.Sql;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Compares the rows that an earlier run has loaded with the backup's. PostgreSQL's own programs
 * print both sides. Whatever can't be compared is named in the findings.
 */
record RowComparison(
    Session target, Selection loaded, PgRestore pgRestore, PgDump pgDump, Findings findings) {

  /** Returns keys of {@link DatabaseObject}s. Any of these would make {@code pg_dump} fail. */
  private static final String UNREADABLE =
      """
      SELECT tableoid || ' ' || oid FROM pg_class WHERE relkind IN ('r', 'p', 'S')
        AND (row_security_active(oid)
          OR NOT (has_table_privilege(oid, 'SELECT') AND has_schema_privilege(relnamespace, 'USAGE')))
      """;

  /**
   * Returns the names of the tables that differ.
   *
   * @param heartbeats the tables to which a connector writes as soon as the restore has started it
   */
  List<String> differences(Exclusions excluded, Exclusions heartbeats)
      throws BackupException, IOException, InterruptedException {
    Inventory present = Inventory.read(target);
    Set<String> unreadable = new HashSet<>(target.texts(UNREADABLE));
    Set<DatabaseObject> skipped = new HashSet<>();
    skip(present.excluded(heartbeats), "a connector's heartbeats change", skipped);
    skip(
        present.objects().stream().filter(each -> unreadable.contains(each.key())).collect(toSet()),
        "the restoring role can't read",
        skipped);
    boolean withLargeObjects = canCompareLargeObjects();

    RowChecksums saved = new RowChecksums();
    RowChecksums found = new RowChecksums();
    Parallel.each(
        List.<RestoreRun.Step>of(
            () -> pgRestore.printRows(loaded.rows(names(skipped), withLargeObjects), saved::read),
            () ->
                pgDump.printRows(
                    new Scope(present, excluded), skipped, withLargeObjects, found::read)),
        RestoreRun.Step::run);
    return saved.differencesFrom(found);
  }

  private void skip(Set<DatabaseObject> objects, String why, Set<DatabaseObject> skipped) {
    List<String> tables = loaded.tablesAmong(names(objects));
    if (!tables.isEmpty()) {
      findings.note(
          "has tables whose rows weren't compared with the backup's, because %s them: %s"
              .formatted(why, String.join(", ", tables)));
    }
    objects.stream().filter(each -> each.relation() != null).forEach(skipped::add);
  }

  private boolean canCompareLargeObjects() throws BackupException {
    boolean areSaved = loaded.contents().hasLargeObjects();
    if (!areSaved && target.is("EXISTS (SELECT FROM pg_largeobject_metadata)")) {
      findings.note("has large objects, unlike the backup"); // They may be a provider's.
    } else if (target.is("EXISTS (SELECT FROM %s)".formatted(Sql.UNREADABLE_LARGE_OBJECTS))) {
      findings.note(
          "has large objects that weren't compared with the backup's, because the restoring role can't read them all");
      return false;
    }
    return areSaved;
  }

  private static Set<String> names(Set<DatabaseObject> objects) {
    return objects.stream().map(DatabaseObject::name).collect(toSet());
  }
}
