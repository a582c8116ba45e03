package cutline.backup.restore;

import static java.util.stream.Collectors.toSet;

import cutline.backup.concurrent.Parallel;
import cutline.backup.dump.PgDump;
import cutline.backup.model.BackupException;
import cutline.backup.model.Exclusions;
import cutline.backup.postgres.DatabaseObject;
import cutline.backup.postgres.Inventory;
import cutline.backup.postgres.Row;
import cutline.backup.postgres.Scope;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.Sql;
import cutline.backup.restore.RowChecksums.Xml;
import cutline.backup.text.Words;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Compares the loaded rows with the backup's. PostgreSQL's own programs print both sides. Whatever
 * can't be compared is named in the findings.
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

  /** Returns the keys of the tables whose rows {@code pg_dump} leaves to their extensions. */
  private static final String UNREGISTERED =
      """
      SELECT classid || ' ' || objid FROM pg_depend JOIN pg_extension e ON e.oid = refobjid
      WHERE deptype = 'e' AND classid = 'pg_class'::regclass AND objid <> ALL (coalesce(extconfig, '{}'))
      """;

  /** A domain has the output function of its base type. */
  private static final String XML_COLUMNS =
      """
      SELECT format('"%s"."%s"."%s"', nspname, relname, attname) AS name,
        typoutput = 'xml_out'::regproc AS is_plain
      FROM pg_attribute JOIN pg_class c ON c.oid = attrelid JOIN pg_namespace n ON n.oid = relnamespace
        JOIN pg_type t ON t.oid = atttypid
      WHERE atttypid IN
      """
          + Sql.typesContaining("xml");

  private static final int MAX_LENGTH = 20_000;

  /**
   * Returns the names of the tables that differ. A new table differs if it has rows, because the
   * database had no tables before the load, apart from excluded ones and those of extensions.
   *
   * @param heartbeats the tables to which a connector writes as soon as the restore has started it
   */
  List<String> differences(Exclusions excluded, Exclusions heartbeats)
      throws BackupException, IOException, InterruptedException {
    Inventory present = Inventory.read(target);
    Set<DatabaseObject> skipped = skipped(present, excluded, heartbeats);
    boolean withLargeObjects = canReadLargeObjects();
    Map<String, Xml> xmlColumns = new HashMap<>();
    for (Row column : target.rows(XML_COLUMNS)) {
      xmlColumns.put(column.text("name"), column.is("is_plain") ? Xml.PLAIN : Xml.NESTED);
    }
    RowChecksums saved = new RowChecksums(xmlColumns);
    RowChecksums found = new RowChecksums(xmlColumns);
    Parallel.each(
        List.<RestoreRun.Step>of(
            () -> pgRestore.printRows(loaded.rows(names(skipped), withLargeObjects), saved::read),
            () ->
                pgDump.printRows(
                    new Scope(present, excluded), skipped, withLargeObjects, found::read)),
        RestoreRun.Step::run);

    List<String> tables = new ArrayList<>(saved.differencesFrom(found));
    List<String> unknown = selfFilled(present).stream().filter(tables::contains).toList();
    note(unknown, "they belong to extensions, which may fill them by themselves");
    tables.removeAll(unknown);
    return tables;
  }

  private Set<DatabaseObject> skipped(Inventory present, Exclusions excluded, Exclusions heartbeats)
      throws BackupException {
    Set<DatabaseObject> unreadable = find(present, UNREADABLE);
    // The user may have registered a table in the saved database.
    Set<DatabaseObject> unregistered = new HashSet<>(find(present, UNREGISTERED));
    List<String> filled = loaded.tablesAmong(names(unregistered));
    unregistered.removeIf(each -> !filled.contains(each.name()));
    note(filled, "their extensions haven't registered them here");
    Set<DatabaseObject> written = present.excluded(heartbeats);
    Set<DatabaseObject> leftOut = present.excluded(excluded);
    note(
        unreadable.stream()
            .filter(each -> each.is("table") && !leftOut.contains(each))
            .map(DatabaseObject::name)
            .sorted()
            .toList(),
        "the restoring role can't read them");
    note(loaded.tablesAmong(names(written)), "a connector's heartbeats change them");
    return Stream.of(unreadable, unregistered, written)
        .flatMap(Set::stream)
        .filter(each -> each.is("table") || each.is("sequence"))
        .collect(toSet());
  }

  private Set<DatabaseObject> find(Inventory present, String query) throws BackupException {
    Set<String> keys = new HashSet<>(target.texts(query));
    return present.objects().stream().filter(each -> keys.contains(each.key())).collect(toSet());
  }

  /**
   * Returns the extensions' tables that the load has left alone, because a provider may have filled
   * them. Adds pg_cron's log, which grows even if no job changes anything.
   */
  private List<String> selfFilled(Inventory present) {
    Set<DatabaseObject> ofExtensions = present.ofExtensions();
    Set<String> filled = new HashSet<>(loaded.tablesAmong(names(ofExtensions)));
    filled.remove("table cron.job_run_details");
    return ofExtensions.stream()
        .filter(each -> each.is("table") && !filled.contains(each.name()))
        .map(each -> each.name().replace("\"", ""))
        .toList();
  }

  private boolean canReadLargeObjects() throws BackupException {
    if (target.is("EXISTS (SELECT FROM %s)".formatted(Sql.UNREADABLE_LARGE_OBJECTS))) {
      note(List.of(RowChecksums.LARGE_OBJECTS), "the restoring role can't read them all");
      return false;
    }
    return true;
  }

  private void note(List<String> names, String why) {
    if (!names.isEmpty()) {
      findings.note(
          "has rows that weren't compared with the backup's, because %s: %s"
              .formatted(why, Words.shortened(String.join(", ", names), MAX_LENGTH)));
    }
  }

  private static Set<String> names(Set<DatabaseObject> objects) {
    return objects.stream().map(DatabaseObject::name).collect(toSet());
  }
}
