package cutline.services;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.Consumer;

/**
 * Ends the sessions of instances that froze in the middle of sending a statement. None of
 * PostgreSQL's timeouts before version 17 covers this case.
 *
 * <p>If the driver closes an old cursor just before that statement, the session even looks idle,
 * although its idle timeout no longer runs. To spare an administrator's idle transaction, we
 * recognize our own by their {@code ROW SHARE} lock on {@code cutline.service} or {@code
 * cutline.hanging}.
 *
 * <p>If a statement seems to have started in the future, the clock was set back. Its age is
 * unknown, so we treat it as old. We then also end an administrator's idle transaction if it has
 * changed the library's own state.
 */
final class FrozenSessions {

  static final String ENDED = "ended the transaction of a frozen instance";

  private static final String END =
      """
      SET LOCAL ROLE NONE; -- Sessions belong to the role that has logged in.
      SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity
      WHERE datname = current_database() AND (usename = session_user OR pg_has_role('pg_signal_backend', 'USAGE')
          AND usesysid NOT IN (SELECT oid FROM pg_roles WHERE rolsuper))
        AND state <> 'idle' AND wait_event = 'ClientRead'
        AND state_change NOT BETWEEN now() - interval '3 s' AND clock_timestamp()
        AND pid IN (SELECT pid FROM pg_locks JOIN pg_class ON oid = relation
          WHERE relnamespace = 'cutline'::regnamespace AND relname = ANY (?::name[]) AND CASE
            WHEN state <> 'active' THEN relname IN ('service', 'hanging') AND mode = 'RowShareLock'
              -- If the clock was set back, the idle timeout is late, too.
              OR relname IN ('service', 'sent', 'topic') AND mode IN ('RowShareLock', 'RowExclusiveLock')
                AND state_change > clock_timestamp()
            -- Be more patient with the application's own transactions.
            WHEN relname IN ('outbox', 'inbox') THEN mode = 'RowExclusiveLock'
              AND state_change NOT BETWEEN now() - interval '10 s' AND clock_timestamp()
              AND pid NOT IN (SELECT pid FROM pg_stat_progress_copy)
            ELSE true END)
      """;

  private FrozenSessions() {}

  /**
   * If {@code failure} is a timeout, a frozen instance may be holding a lock. Never throws, so that
   * the caller can deal with {@code failure}.
   */
  static void endAfter(Throwable failure, Database database, Consumer<String> log) {
    try {
      if (Errors.mayHaveWaitedForLock(failure) && database.transaction(FrozenSessions::end) > 0) {
        log.accept(ENDED);
      }
    } catch (Exception e) {
      log.accept("could not look for frozen instances: " + Errors.text(e));
    }
  }

  /** Ends the sessions for which the library may be waiting, and returns how many there were. */
  static long end(Connection connection) throws SQLException {
    return Sql.number(
        connection, END, "{service, hanging, sent, topic, received, set_aside, outbox}");
  }

  /** Calls {@link #end} if a transaction is waiting for a lock. Returns whether that ended any. */
  static boolean endIfWaiting(Connection connection, long transaction) throws SQLException {
    String sql =
        "SELECT count(*) FROM pg_locks WHERE NOT granted AND pid IN"
            + " (SELECT pid FROM pg_locks WHERE granted AND transactionid = ?::text::xid8::xid)";
    return Sql.number(connection, sql, transaction) > 0 && end(connection) > 0;
  }

  /** Ends the sessions that hold a message from the inbox, and returns how many there were. */
  static long endInInbox(Connection connection) throws SQLException {
    return Sql.number(connection, END, "{inbox}");
  }

  /**
   * Ends this instance's own transaction if the network has lost the rest of a statement. There may
   * be no other instance that would. Returns whether it did.
   */
  static boolean endOwn(Connection connection, long transaction) throws SQLException {
    String sql =
        """
        SET LOCAL ROLE NONE;
        SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity
        WHERE datname = current_database() AND backend_xid = ?::text::xid8::xid AND wait_event = 'ClientRead'
          AND state_change NOT BETWEEN now() - interval '10 s' AND clock_timestamp()
          AND pid NOT IN (SELECT pid FROM pg_stat_progress_copy)
        """;
    return Sql.number(connection, sql, transaction) > 0;
  }
}
