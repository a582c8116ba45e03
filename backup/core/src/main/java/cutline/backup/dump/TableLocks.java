package cutline.backup.dump;

import cutline.backup.model.BackupException;
import cutline.backup.model.Database;
import cutline.backup.model.Exclusions;
import cutline.backup.postgres.Scope;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.Sql;

/**
 * Locks all tables in a database, so that none can be truncated or rewritten before a dump has
 * started. Otherwise, a table that had rows at the time of the cut could be empty in the dump.
 */
public record TableLocks(Session session, Exclusions excluded, LockWatch watch)
    implements AutoCloseable {

  private static final String LOCK_STATEMENT =
      """
      SELECT 'LOCK TABLE ' || string_agg('ONLY ' || oid::regclass, ', ') || ' IN ACCESS SHARE MODE'
      FROM %s WHERE relkind IN ('r', 'p')
      """;

  /** Call this before the cut. */
  public static TableLocks take(Database database, Exclusions excluded) throws BackupException {
    Session session = Session.open(database);
    LockWatch watch = null;
    try {
      // Look for tables first, because the transaction must not have a snapshot yet.
      String lock = lockStatement(session, excluded);
      session.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SET LOCAL lock_timeout = '5s'");
      watch = new LockWatch(database);
      session.execute(lock);
      return new TableLocks(session, excluded, watch);
    } catch (BackupException e) {
      session.close();
      if (watch != null) {
        watch.close();
      }
      throw e;
    }
  }

  /**
   * Continues with the state of an exported snapshot, and also locks tables that were created after
   * {@link #take}.
   *
   * @return a new name for the snapshot, which is valid until these locks are closed
   */
  public String use(String snapshot) throws BackupException {
    session.execute("SET TRANSACTION SNAPSHOT " + Sql.literal(snapshot));
    session.execute(lockStatement(session, excluded));
    return session.text("SELECT pg_export_snapshot()");
  }

  private static String lockStatement(Session session, Exclusions excluded) throws BackupException {
    return session
        .findText(LOCK_STATEMENT.formatted(Scope.read(session, excluded).relations()))
        .orElse("");
  }

  @Override
  public void close() {
    session.close();
  }
}
