package cutline.postgres;

import static cutline.postgres.Database.ANSWER_TIMEOUT;

import java.security.SecureRandom;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Recognizes a transaction pooler, which shares the server's sessions among its clients, along with
 * their locks and settings.
 *
 * <p>Behind any pooler, we take a lock, and then connect again. A session pooler keeps the lock
 * until its client disconnects, and then releases it. A transaction pooler loses it sooner, or
 * never releases it. This probe needs only one connection at a time, because a pool may have no
 * second one. It changes no setting, so other clients don't notice it.
 */
final class Poolers {

  /** Closes the current session, and opens another. */
  interface Reconnect {
    Session run() throws SQLException;
  }

  /**
   * The first key of the probe's lock: "cutl" in ASCII. The second is random, so that two probes
   * don't release each other's locks.
   */
  private static final int KEY = 0x6375746c;

  /** Returns the server's process, and whether a store has configured its session. */
  private static final Sql READ_SESSION =
      Sql.of("SELECT pg_backend_pid(), (current_setting('cutline.process', true) <> '') IS TRUE");

  /** Ends a query, which then has a row if this session has the probe's lock. */
  private static final String OWN_LOCK =
      " FROM pg_locks WHERE locktype = 'advisory' AND objsubid = 2 AND pid = pg_backend_pid() AND classid = "
          + KEY
          + " AND objid = ?::int";

  private Poolers() {}

  /**
   * Returns a session that isn't shared with other clients, or fails. Call this before you
   * configure a session, or those clients would get our settings.
   */
  static Session requireOwnSession(Session first, Reconnect reconnect) throws SQLException {
    Object[] row = first.execute(READ_SESSION, ANSWER_TIMEOUT).getFirst();
    Object pid = row[0];
    if ((Boolean) row[1]) {
      throw shared();
    }
    // At login, a server announces its real process id, but a pooler has to make one up.
    if (first.askDriver("getBackendPID").equals(Optional.of(pid))) {
      return first;
    }
    int probe = new SecureRandom().nextInt(Integer.MAX_VALUE);
    Sql lock = Sql.of("SELECT pg_advisory_lock(?, ?) WHERE pg_backend_pid() = ?", KEY, probe, pid);
    first.execute(lock, ANSWER_TIMEOUT);
    if (first.execute(Sql.of("SELECT 1" + OWN_LOCK, probe), ANSWER_TIMEOUT).isEmpty()) {
      throw shared();
    }
    Session second = reconnect.run();
    if (!isReleased(second, probe)) {
      throw shared();
    }
    return second;
  }

  /**
   * Returns whether the pooler has released the probe's lock. If it has lent us the same session
   * with the lock still in it, we remove the lock. If the lock is in another session, we wait,
   * because a session pooler needs a moment to reset that.
   */
  private static boolean isReleased(Session session, int probe) throws SQLException {
    Sql check =
        Sql.of("SELECT pg_advisory_unlock(?, ?)" + OWN_LOCK, KEY, probe, probe)
            .then(Sql.of("SELECT set_config('lock_timeout', '5s', true)"))
            .then(Sql.of("SELECT pg_advisory_xact_lock(?, ?)", KEY, probe));
    try {
      return session.execute(check, ANSWER_TIMEOUT).isEmpty();
    } catch (SQLException e) {
      throw SqlErrors.LOCKED.equals(e.getSQLState()) ? shared() : e;
    }
  }

  private static SQLException shared() {
    return new SQLException("the server's session is shared", SqlErrors.SHARED_SESSION);
  }
}
