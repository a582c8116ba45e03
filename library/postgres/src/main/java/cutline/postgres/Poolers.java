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

  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

  /** Returns the server's process, and whether a store has configured its session. */
  private static final Sql READ_SESSION =
      Sql.of("SELECT pg_backend_pid(), (current_setting('cutline.process', true) <> '') IS TRUE");

  private Poolers() {}

  /** Call this before changing the session, so that other clients never get the changes. */
  static void requireOwnSession(Session session, DataSource source) throws SQLException {
    Object[] row = session.execute(READ_SESSION, ANSWER_TIMEOUT).getFirst();
    int pid = (Integer) row[0];
    if ((Boolean) row[1] || (session.isBehindPooler(pid) && isShared(session, pid, source))) {
      throw new SQLException("the server's session is shared", SqlErrors.SHARED_SESSION);
    }
  }

  /** A transaction pooler lends our idle session to a second client, or gives us another one. */
  private static boolean isShared(Session session, int pid, DataSource source) throws SQLException {
    try (Session second = new Session(() -> false, new ServerWarnings(line -> {}))) {
      second.connect(source, PROBE_TIMEOUT);
      if (pid(second, PROBE_TIMEOUT) == pid) {
        return true;
      }
    } catch (SQLException e) {
      // A session pooler may have no second session to lend.
    }
    return pid(session, ANSWER_TIMEOUT) != pid;
  }

  private static int pid(Session session, Duration timeout) throws SQLException {
    return (Integer) session.execute(READ_SESSION, timeout).getFirst()[0];
  }
}
