package cutline.backup;

import cutline.backup.BackupException.Kind;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/**
 * Locks all tables in a database, so that none can be truncated or rewritten before a dump has
 * started. Otherwise, a table that had rows at the time of the cut could be empty in the dump.
 */
record TableLocks(Connection connection, LockWatch watch) implements AutoCloseable {

  private static final String TABLES =
      """
      SELECT string_agg(format('%I.%I', n.nspname, c.relname), ', ')
      FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
      WHERE c.relkind IN ('r', 'p') AND c.relpersistence <> 't'
        AND n.nspname <> 'information_schema' AND n.nspname NOT LIKE 'pg\\_%'
      """;

  /**
   * Finds objects that {@code pg_dump} silently leaves out, at least in part, unless a superuser
   * runs it.
   */
  private static final String UNREADABLE =
      """
      SELECT concat_ws(' and ',
        CASE WHEN EXISTS (SELECT FROM pg_subscription s JOIN pg_database d ON d.oid = s.subdbid
          WHERE datname = current_database()) THEN 'subscriptions' END,
        CASE WHEN EXISTS (SELECT FROM pg_user_mappings WHERE umoptions IS NULL) THEN 'user mappings' END)
      FROM pg_roles WHERE rolname = current_user AND NOT rolsuper
      """;

  /**
   * Locks all tables. Call this before taking the snapshot, because tables could otherwise be
   * truncated between the snapshot and the dump.
   */
  static TableLocks take(Services.Database database) throws SQLException {
    Connection connection = database.connect();
    LockWatch watch = null;
    try (Statement statement = connection.createStatement()) {
      // Look for tables before the transaction, because the transaction must not have a snapshot
      // yet.
      String tables = text(connection, TABLES);
      statement.execute(LockWatch.NO_TRANSACTION_TIMEOUT);
      connection.setAutoCommit(false);
      statement.execute(
          "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SET LOCAL lock_timeout = '5s';"
              + " SET LOCAL idle_in_transaction_session_timeout = 0");
      watch = new LockWatch(database);
      statement.execute("LOCK TABLE %s IN ACCESS SHARE MODE".formatted(tables));
      return new TableLocks(connection, watch);
    } catch (SQLException e) {
      connection.close();
      if (watch != null) {
        watch.close();
      }
      throw e;
    }
  }

  /**
   * Continues with the state of an exported PostgreSQL snapshot, and also locks tables that were
   * created after {@link #take}.
   *
   * @return a new name for the snapshot, which is valid until these locks are closed, even if the
   *     service has released the snapshot
   * @throws BackupException if a dump of this state would be incomplete
   */
  String use(String snapshot) throws SQLException, BackupException {
    try (Statement statement = connection.createStatement()) {
      statement.execute("SET TRANSACTION SNAPSHOT '%s'".formatted(snapshot));
      statement.execute("LOCK TABLE %s IN ACCESS SHARE MODE".formatted(text(connection, TABLES)));
    }
    String unreadable = text(connection, UNREADABLE);
    if (unreadable != null && !unreadable.isEmpty()) {
      throw new BackupException(Kind.INCOMPLETE, "only a superuser can back up its " + unreadable);
    }
    return "" + text(connection, "SELECT pg_export_snapshot()");
  }

  private static @Nullable String text(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      return row.next() ? row.getString(1) : null;
    }
  }

  @Override
  public void close() {
    try {
      connection.close();
    } catch (SQLException e) {
      // Ignore this error. If the connection is broken, the server releases the locks by itself.
    }
  }
}
