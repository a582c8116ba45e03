package cutline.postgres;

import static cutline.postgres.Database.ANSWER_TIMEOUT;

import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;

/**
 * Recognizes a transaction pooler, which shares the server's sessions among its clients, along with
 * their locks and settings. A busy one can escape this test, so every lock and write also checks
 * that it runs in the session that this process has configured.
 */
final class Poolers {

  private static final Duration SECOND_SESSION_TIMEOUT = Duration.ofSeconds(1);

  /** Returns the server's process, and whether a store has configured its session. */
  private static final Sql READ_SESSION =
      Sql.of("SELECT pg_backend_pid(), (current_setting('cutline.process', true) <> '') IS TRUE");

  private Poolers() {}

  /**
   * Fails if the session is shared with other clients. Call this before you configure the session,
   * or those clients would get our settings.
   */
  static void requireOwnSession(Session session, DataSource source) throws SQLException {
    Object[] row = session.execute(READ_SESSION, ANSWER_TIMEOUT).getFirst();
    int pid = (Integer) row[0];
    if ((Boolean) row[1] || (session.isBehindPooler(pid) && isShared(session, pid, source))) {
      throw new SQLException("the server's session is shared", SqlErrors.SHARED_SESSION);
    }
  }

  /**
   * Opens a second connection to find out what kind of pooler this is. A transaction pooler either
   * lends our idle session to that connection, or moves us to another session. A session pooler
   * does neither.
   */
  private static boolean isShared(Session session, int pid, DataSource source) throws SQLException {
    try (Session second = new Session(() -> false, new ServerWarnings(line -> {}))) {
      second.connect(source, SECOND_SESSION_TIMEOUT);
      if (pid(second, SECOND_SESSION_TIMEOUT) == pid) {
        return true;
      }
    } catch (SQLException e) {
      // A session pooler may have no second session to lend, so this failure proves nothing.
      // If the server itself is gone, the next statement reports that.
    }
    return pid(session, ANSWER_TIMEOUT) != pid;
  }

  private static int pid(Session session, Duration timeout) throws SQLException {
    return (Integer) session.execute(READ_SESSION, timeout).getFirst()[0];
  }
}
