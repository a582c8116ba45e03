package cutline.backup.cut;

import cutline.backup.concurrent.Parallel;
import cutline.backup.model.BackupException;
import cutline.backup.postgres.DatabasePreflight;
import cutline.backup.postgres.Session;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Makes a busy application hold still. Triggers make each write wait while a backup holds an
 * advisory lock. Transactions that have done their last write still commit, and then nothing moves.
 *
 * <p>A cut's correctness never depends on quiescing, so a missing trigger can only cost time.
 */
public final class Quiescer {

  /** After this time, the server releases the lock, even if this process is frozen. */
  public static final Duration MAX_HOLD = Duration.ofMillis(300);

  /** The lock's key is "cutline" in ASCII, as in {@code install-quiesce.sql}. */
  private static final String HOLD =
      """
      BEGIN; SET LOCAL lock_timeout = 50; SET LOCAL idle_in_transaction_session_timeout = %d;
      SELECT pg_advisory_xact_lock(27995165589859941)
      """
          .formatted(MAX_HOLD.toMillis());

  /**
   * The lock wasn't granted in time, or the server has ended the idle session. The driver may see
   * the latter only as a lost connection. If the server itself is gone, its other sessions report
   * that.
   */
  private static final Set<String> TIMEOUTS = Set.of("55P03", "25P03", "08006");

  private final Collection<DatabasePreflight> databases;
  private final Map<String, Session> sessions = new ConcurrentHashMap<>();

  public Quiescer(Collection<DatabasePreflight> databases) {
    this.databases = databases;
  }

  /**
   * Opens the sessions that are missing, and returns whether any database has the quiesce triggers.
   */
  public boolean connect() throws BackupException, IOException, InterruptedException {
    Parallel.each(
        databases,
        preflight -> {
          if (preflight.tablesWithTrigger() > 0
              && !sessions.containsKey(preflight.database().name())) {
            sessions.put(preflight.database().name(), Session.open(preflight.database()));
          }
        });
    return !sessions.isEmpty();
  }

  public void hold() throws BackupException, IOException, InterruptedException {
    runEverywhere(HOLD);
  }

  public void release() throws BackupException, IOException, InterruptedException {
    runEverywhere("ROLLBACK");
  }

  private void runEverywhere(String sql) throws BackupException, IOException, InterruptedException {
    Parallel.each(
        sessions.values(),
        session -> {
          try {
            session.execute(sql);
          } catch (BackupException e) {
            if (!isTimeout(e)) {
              throw e;
            }
            sessions.remove(session.database().name());
            session.close();
          }
        });
  }

  private static boolean isTimeout(BackupException e) {
    return e.getCause() instanceof SQLException cause
        && TIMEOUTS.contains(String.valueOf(cause.getSQLState()));
  }

  String remedy() {
    String lacking =
        databases.stream()
            .filter(preflight -> preflight.tablesWithTrigger() < preflight.tables())
            .map(preflight -> preflight.database().name())
            .collect(Collectors.joining(", "));
    return (lacking.isEmpty()
            ? ""
            : "To hold writes for a moment, install the quiesce triggers in %s (see \"cutline-backup quiesce --help\"). "
                .formatted(lacking))
        + "Quiescing can't hold unlisted databases on the same server, open Kafka or prepared transactions,"
        + " or Kafka clients without a database: pause those, or raise \"timeoutSeconds\"";
  }

  public void close() {
    sessions.values().forEach(Session::close);
  }
}
