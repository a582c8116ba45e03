package cutline.backup.postgres;

import static java.util.stream.Collectors.joining;

import cutline.backup.model.BackupException;
import cutline.backup.model.Database;
import cutline.backup.text.Words;
import java.util.List;

/**
 * How much a server can dump or load at once, without running short of connections or locks.
 *
 * @param databases how many databases at a time
 * @param jobs how many tables at a time in each of them
 */
public record Budget(int databases, int jobs) {

  /** This many databases at a time also suit work that comes before any budget is known. */
  public static final int MAX_DATABASES = 3;

  private static final int MAX_JOBS = 4;

  /** Beside its jobs, a dump has {@code pg_dump}'s leader and a catalog reader. */
  private static final int CONNECTIONS_BESIDE_JOBS = 2;

  /** A dump locks each table twice, and all dumps together may use half of the lock table. */
  private static final int LOCKS_PER_TABLE = 4;

  /** A tenth of {@code max_connections} stays free for the applications. */
  private static final String SPARE =
      """
      SELECT current_setting('max_connections')::integer
          * current_setting('max_locks_per_transaction')::integer AS locks,
        least(
          current_setting('max_connections')::integer * 9 / 10
            - (SELECT sum(setting::integer) FROM pg_settings WHERE name ~ '^(superuser_)?reserved_connections$')
            - (SELECT sum(numbackends) FROM pg_stat_database) - %1$d,
          (SELECT rolconnlimit - (SELECT count(*) FROM pg_stat_activity WHERE usesysid = r.oid) - %1$d
            FROM pg_roles r WHERE rolname = session_user AND rolconnlimit >= 0 AND NOT rolsuper),
          (SELECT min(datconnlimit - pg_stat_get_db_numbackends(oid)) - %3$d FROM pg_database
            WHERE datconnlimit >= 0 AND datname IN (%2$s)
              AND NOT (SELECT rolsuper FROM pg_roles WHERE rolname = session_user))) AS connections
      """;

  /**
   * Throws unless there is room for one database with one job.
   *
   * @param databases those on the session's server
   * @param held how many more connections the caller is going to keep open
   * @param tables the most tables that one dump locks; 0 for a restore
   */
  public static Budget of(Session session, List<Database> databases, int held, int tables)
      throws BackupException {
    String names =
        databases.stream().map(each -> Sql.literal(each.dbname())).collect(joining(", "));
    Row spare = session.row(SPARE.formatted(held, names, Math.ceilDiv(held, databases.size())));
    int connections = spare.integer("connections");
    if (connections <= CONNECTIONS_BESIDE_JOBS) {
      throw BackupException.refused(
          "the server of %s needs %s, or its applications could run short: close some, or raise max_connections or the CONNECTION LIMIT of the role or the database"
              .formatted(
                  session.database(),
                  Words.count(CONNECTIONS_BESIDE_JOBS + 1L - connections, "more free connection")));
    }
    int cores = Math.min(MAX_JOBS, Runtime.getRuntime().availableProcessors());
    int jobs = Math.min(cores, connections - CONNECTIONS_BESIDE_JOBS);
    int byConnections = connections / (CONNECTIONS_BESIDE_JOBS + jobs);
    int byLocks = spare.integer("locks") / Math.max(1, LOCKS_PER_TABLE * tables);
    return new Budget(Math.clamp(Math.min(byConnections, byLocks), 1, MAX_DATABASES), jobs);
  }
}
