package cutline.backup.dump;

import cutline.backup.model.BackupException;
import cutline.backup.model.Database;
import cutline.backup.model.DumpOptions;
import cutline.backup.postgres.Connections;
import cutline.backup.postgres.Session;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/**
 * Makes a dump give way to other statements. A dump locks all tables against changes such as {@code
 * ALTER TABLE}. While such a statement waits, all later statements on the table have to wait for
 * it. So if a statement waits for too long, the watch ends the dump's connections.
 *
 * <p>The watch runs in the database server, so that it works even if this process is frozen or
 * offline.
 */
public final class LockWatch implements AutoCloseable {

  /** How long the server may take to report why it has ended the dump. */
  private static final Duration REASON_TIMEOUT = Duration.ofSeconds(2);

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final String GAVE_WAY = "CL001";

  /** Runs as long as another of this program's connections is in a transaction. */
  private static final String WATCH =
      """
      SET LOCAL ROLE NONE; -- Only the role that has logged in may end its sessions.
      DO $$ -- lock watch
      DECLARE
        own integer[];
        blockers integer[];
        waiting text;
        waits integer := 0;
      BEGIN
        LOOP
          own := ARRAY(SELECT pid FROM pg_stat_activity
            WHERE application_name = current_setting('application_name') AND usename = session_user
              AND datname = current_database() AND pid <> pg_backend_pid());
          EXIT WHEN NOT EXISTS (SELECT FROM pg_stat_activity
            WHERE pid = ANY (own) AND state <> 'idle' AND query !~ '^[^"]*-- lock watch');
          -- Statements may also wait for CREATE INDEX CONCURRENTLY, which waits for the dump.
          blockers := own || pg_backend_pid();
          blockers := blockers
            || ARRAY(SELECT pid FROM pg_locks WHERE NOT granted AND pg_blocking_pids(pid) && blockers);
          SELECT concat('a statement on ', relation::regclass, ' by ', a.usename) INTO waiting
            FROM pg_locks JOIN pg_stat_activity a USING (pid)
            WHERE NOT granted AND locktype = 'relation' AND a.datname = current_database()
              AND pg_blocking_pids(pg_locks.pid) && blockers;
          waits := CASE WHEN FOUND THEN waits + 1 ELSE 0 END;
          -- If the dump is waiting, too, each may be waiting for the other, so more time won't help.
          IF waits * 0.25 > %d OR (waits * 0.25 > %d
              AND EXISTS (SELECT FROM pg_locks WHERE NOT granted AND pid = ANY (own))) THEN
            PERFORM pg_terminate_backend(pid) FROM unnest(own) pid;
            RAISE 'the dump gave way to %%', waiting USING ERRCODE = 'CL001';
          END IF;
          PERFORM pg_sleep(0.25), pg_stat_clear_snapshot();
        END LOOP;
      END $$
      """;

  private final CompletableFuture<@Nullable String> reason = new CompletableFuture<>();
  private final int giveWaySeconds;
  private volatile @Nullable Statement running;

  /** Call this after the dump's transaction has begun. The watch ends with that transaction. */
  public LockWatch(Database database, int giveWaySeconds) throws BackupException {
    this.giveWaySeconds = giveWaySeconds;
    Connection connection = Session.open(database).connection();
    Thread.ofPlatform().daemon().start(() -> run(database, connection));
  }

  /** Starts again if the watch is interrupted, as by a job that ends all long statements. */
  private void run(Database database, Connection first) {
    for (Connection next = first; !reason.isDone(); next = null) {
      try {
        watch(next == null ? Connections.openSafely(database) : next);
        reason.complete(null);
      } catch (SQLException e) {
        if (isInterrupted(e)) {
          LockSupport.parkNanos(RETRY_DELAY.toNanos());
        } else {
          System.getLogger(LockWatch.class.getName())
              .log(Level.WARNING, "the dump can't give way to other statements: " + e.getMessage());
          reason.complete(null);
        }
      }
    }
  }

  private void watch(Connection connection) throws SQLException {
    try (connection;
        Statement statement = connection.createStatement()) {
      connection.setNetworkTimeout(Runnable::run, 0);

      connection.setAutoCommit(false);
      statement.setQueryTimeout(0);
      running = statement;
      statement.execute(WATCH.formatted(giveWaySeconds, DumpOptions.GIVE_WAY_SECONDS));
    } catch (PSQLException e) {
      ServerErrorMessage error = e.getServerErrorMessage();
      if (error == null || !GAVE_WAY.equals(e.getSQLState())) {
        throw e;
      }
      reason.complete(error.getMessage());
    }
  }

  /** Returns whether the connection was lost or refused, or an administrator has intervened. */
  private static boolean isInterrupted(SQLException e) {
    return ("" + e.getSQLState()).matches("(08|57)...|53300");
  }

  /** Returns whether the user lets statements wait longer than usual. */
  boolean isPatient() {
    return giveWaySeconds > DumpOptions.GIVE_WAY_SECONDS;
  }

  /** Returns why the dump was ended; {@code null} if it wasn't. Release the locks first. */
  public @Nullable String reason() {
    return reason
        .copy()
        .completeOnTimeout(null, REASON_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
        .join();
  }

  /** Waits briefly for the watch to end, so that it leaves no connection behind. */
  @Override
  public void close() {
    boolean isLate = reason.complete(reason());
    Statement watch = running;
    try {
      if (isLate && watch != null) { // If the server's clock was set back, the watch oversleeps.
        watch.cancel();
      }
    } catch (SQLException e) {
      // Ignore the error: the watch has just ended.
    }
  }
}
