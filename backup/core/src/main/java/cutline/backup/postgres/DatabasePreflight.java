package cutline.backup.postgres;

import cutline.backup.model.BackupException;
import cutline.backup.model.BackupMethod;
import cutline.backup.model.Configuration;
import cutline.backup.model.Database;
import cutline.backup.model.DumpOptions;
import cutline.backup.text.Words;
import java.util.List;

/** What a database contains, and why it can't be backed up. */
public record DatabasePreflight(
    Database database,
    String server,
    String origin,
    int version,
    long bytes,
    int tables,
    int tablesWithTrigger,
    List<String> refusals) {

  private static final int MIN_VERSION = 14;

  private static final String TABLES =
      """
      SELECT count(*) AS total, count(t.oid) AS with_trigger FROM %s LEFT JOIN pg_trigger t ON tgrelid = c.oid AND tgname = 'cutline_quiesce'
      WHERE relkind IN ('r', 'p')
      """
          .formatted(Sql.RELATIONS);

  /** A new, empty database at the same address must not make {@code --keep} delete good backups. */
  private static final String IDENTITY =
      "SELECT system_identifier || ' ' || oid FROM pg_control_system(), pg_database WHERE datname = current_database()";

  public static DatabasePreflight of(
      Database database, Configuration configuration, BackupMethod method)
      throws BackupException, InterruptedException {
    Connections.refusePooler(database);
    try (Session session = Session.open(database)) {
      int version = session.version();
      if (version < MIN_VERSION) {
        throw database.refused(
            "runs PostgreSQL %d: upgrade to %d or later".formatted(version, MIN_VERSION));
      }
      // On a standby, rows can appear although the snapshot stays the same.
      if (session.is("pg_is_in_recovery()")) {
        throw database.refused("is a standby: connect to the primary");
      }
      DumpOptions options = configuration.dumpOptions(database.name());
      List<String> refusals =
          method == BackupMethod.DUMP
              ? DumpRefusals.of(session, options)
              : ArchiveRefusals.of(session, options.exclude());

      refusals.replaceAll(why -> database + " " + why);
      Row tables = session.row(TABLES);
      return new DatabasePreflight(
          database,
          session.text(Session.SERVER),
          database.address() + " " + session.text(IDENTITY),
          version,
          Long.parseLong(session.text("SELECT pg_database_size(current_database())")),
          tables.integer("total"),
          tables.integer("with_trigger"),
          refusals);
    }
  }

  public String finding() {
    return "%s: PostgreSQL %d, %s, %s"
        .formatted(
            database,
            version,
            Words.count(tables, "table"),
            tablesWithTrigger == 0
                ? "no quiesce triggers"
                : "quiesce triggers on " + tablesWithTrigger);
  }
}
