package cutline.backup.postgres;

import static java.util.stream.Collectors.joining;

import cutline.backup.model.BackupException;
import cutline.backup.model.Database;
import cutline.backup.model.Exclusions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import tools.jackson.databind.json.JsonMapper;

/**
 * The data that a dump lacks because it belongs to extensions. {@code pg_dump} saves only the
 * relations that an extension has registered, and expects its script to create the others again.
 *
 * @param omissions the data that would be lost, and how to save it
 * @param leftOut names that data for a backup's summary
 */
public record ExtensionData(List<BackupException> omissions, List<String> leftOut) {

  private static final String UNREGISTERED = Sql.resource("unregistered.sql");

  /**
   * PostGIS and TimescaleDB leave these out on purpose. They hold constants, counters and
   * statistics, which the extension fills again.
   */
  private static final Pattern REFILLED =
      Pattern.compile(
          """
          postgis_tiger_geocoder\\ tiger\\.(geocode_settings_default | loader_(variables|lookuptables)
            | (direction|secondary_unit|state|street_type)_lookup | pagc_(gaz|lex|rules)_id_seq)
          | postgis_topology\\ topology\\.topology_id_seq
          | address_standardizer_data_us\\ .*\\.us_(gaz|lex|rules)_id_seq
          | timescaledb\\ _timescaledb_(cache\\.cache_inval_(hypertable|bgw_job|extension)
            | catalog\\.(compression_algorithm|telemetry_event)
            | internal\\.(bgw_job_stat(_history(_id_seq)?)?|bgw_policy_chunk_stats|job_errors))
          """,
          Pattern.COMMENTS);

  /** PostGIS writes two rows of this table, also in each of its updates. Users may add others. */
  private static final Map<String, String> USERS_ROWS =
      Map.of("tiger.loader_platform", "os NOT IN ('sh', 'windows')");

  /** Call this in a transaction. It keeps no locks, because a dump doesn't lock these tables. */
  public static ExtensionData read(Session session, Exclusions declared) throws BackupException {
    List<Row> relations = session.rows(UNREGISTERED);
    relations.removeIf(
        row -> REFILLED.matcher(row.text("extension") + " " + plainName(row)).matches());
    if (relations.isEmpty()) {
      return new ExtensionData(List.of(), List.of());
    }
    Database database = session.database();
    Set<String> excluded = Scope.read(session, declared).excludedKeys();
    relations.removeIf(row -> excluded.contains(row.text("key")));

    Map<String, List<Row>> lost = new TreeMap<>();
    List<String> leftOut = new ArrayList<>();
    session.execute("SAVEPOINT unlocked; SET LOCAL lock_timeout = '5s'");
    for (Row row : relations) {
      if (isLost(session, row)) {
        leftOut.add("the data of %s in %s".formatted(name(row), database.name()));
        if (!declared.hasTable(row.text("nspname"), row.text("relname"))) {
          lost.computeIfAbsent(row.text("extension"), _ -> new ArrayList<>()).add(row);
        }
      }
    }
    session.execute("ROLLBACK TO unlocked; RELEASE unlocked");
    return new ExtensionData(
        lost.values().stream().map(rows -> explain(database, rows)).toList(), leftOut);
  }

  /**
   * Nothing tells a script's rows from a user's, because a migration may write both in one
   * transaction. So every row counts, unless we know that the script writes it again.
   */
  private static boolean isLost(Session session, Row relation) throws BackupException {
    if (relation.is("is_added")) {
      return true; // Even if it is empty, no script would create it again.
    }
    if (relation.text("type").equals("materialized view")) {
      return relation.is("is_populated"); // Even without rows: an unpopulated one can't be read.
    }
    String oid = relation.text("oid");
    if (relation.text("type").equals("sequence")) {
      return !relation.is("is_readable")
          || session.is("pg_sequence_last_value(%s) IS NOT NULL".formatted(oid));
    }
    if (!session.is("pg_relation_size(%s) > 0".formatted(oid))) {
      return false;
    }
    // Planning a query calls the functions in the table's indexes. If an ordinary role owns the
    // table, its code would run with our privileges.
    if (!relation.is("is_readable") || !relation.is("is_trusted")) {
      return true;
    }
    return session.is(
        "EXISTS (SELECT FROM ONLY %s WHERE %s)"
            .formatted(
                relation.text("identity"), USERS_ROWS.getOrDefault(plainName(relation), "true")));
  }

  /**
   * A table that a script creates must stay in its extension. Otherwise, the dump would create it a
   * second time, and fail to load.
   */
  private static BackupException explain(Database database, List<Row> lost) {
    String extension = lost.getFirst().text("extension");
    List<String> lines = new ArrayList<>();
    lines.add(
        "%s has data that pg_dump leaves out, because it belongs to extension %s: %s."
            .formatted(
                database,
                extension,
                lost.stream().map(ExtensionData::name).collect(joining(", "))));
    List<Row> added = lost.stream().filter(row -> row.is("is_added")).toList();
    if (!added.isEmpty()) {
      lines.add("  To save it, have the extension's owner run:");
    }
    for (Row row : added) {
      lines.add(
          "    ALTER EXTENSION %s DROP %s %s;"
              .formatted(
                  extension, row.text("type").toUpperCase(Locale.ROOT), row.text("identity")));
    }
    String scripted =
        lost.stream()
            .filter(row -> !row.is("is_added"))
            .map(ExtensionData::name)
            .collect(joining(", "));
    if (!scripted.isEmpty()) {
      lines.add(
          "  To save %s, update the extension, or see \"Tables of extensions\" in docs/backup/databases.md."
              .formatted(scripted));
    }
    List<String> patterns =
        lost.stream()
            .map(ExtensionData::plainName)
            .map(name -> name.matches("[\\w.]+") ? name : Pattern.quote(name))
            .toList();
    lines.add(
        "  If you don't need this data, add \"exclude\": {\"tables\": %s} beside its \"url\"."
            .formatted(JsonMapper.shared().writeValueAsString(patterns)));
    String partitions =
        lost.stream().flatMap(row -> row.findText("partitions").stream()).collect(joining(", "));
    if (!partitions.isEmpty()) {
      lines.add("  That also leaves out these partitions: %s.".formatted(partitions));
    }
    return BackupException.refusedInLines(lines);
  }

  private static String name(Row relation) {
    return relation.text("type") + " " + relation.text("identity");
  }

  private static String plainName(Row relation) {
    return relation.text("nspname") + "." + relation.text("relname");
  }
}
