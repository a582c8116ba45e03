package cutline.postgres;

import cutline.runtime.store.Store.StoreException;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Runs a member's statements on one session at a time, and outlasts the outages between them. */
final class Database {

  static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(250);

  /** Long enough for the driver to give up on several hosts. */
  private static final Duration CONNECT_TIMEOUT = Duration.ofMinutes(1);

  /** What must happen on a new session before the statements are repeated. */
  interface Recovery {
    void run(Session session) throws SQLException, StoreException;
  }

  /** Statements that can be repeated. */
  interface Work<T> {
    T run(Session session) throws SQLException;
  }

  private final DataSource source;
  private final Sql configure;
  private final String member;
  private final Consumer<String> report;
  private final Runnable onWait;
  private final ServerWarnings warnings;
  private final CountDownLatch givenUp = new CountDownLatch(1);

  /** {@code null} after an error that has cost the session. */
  private volatile @Nullable Session session;

  /** How long to wait for the current statement. A huge batch may just need more time. */
  private Duration timeout = ANSWER_TIMEOUT;

  /** Why no more statements can run; {@code null} while they can. */
  private @Nullable String endReason;

  private volatile @Nullable String waitReason;

  /**
   * For each error that the current outage has logged, whether it was transient. So a rejected
   * password is logged even after a lost connection, but no outage takes more than three lines.
   */
  private final Set<Boolean> logged = new HashSet<>();

  Database(
      DataSource source, Sql configure, String member, Consumer<String> report, Runnable onWait) {
    this.source = source;
    this.configure = configure;
    this.member = member;
    this.report = report;
    this.onWait = onWait;
    this.warnings = new ServerWarnings(report);
  }

  /**
   * Returns a session that isn't configured yet. Refuses a standby server before reading from it,
   * because its lag would look like lost commits.
   */
  synchronized Session connect() throws SQLException {
    Session made = new Session(this::hasGivenUp, warnings);
    session = made;
    made.connect(source, CONNECT_TIMEOUT);
    if ((Boolean) made.execute(Statements.IS_READ_ONLY, ANSWER_TIMEOUT).getFirst()[0]) {
      throw SqlErrors.readOnly();
    }
    Poolers.requireOwnSession(made, source);
    return made;
  }

  List<Object[]> execute(Sql sql, Recovery recovery) throws StoreException {
    return run(current -> current.execute(sql, timeout), recovery);
  }

  /**
   * Repeats the work until it succeeds, or never can. It keeps the session if possible, because
   * ending that would hand the lock to a standby node.
   */
  synchronized <T> T run(Work<T> work, Recovery recovery) throws StoreException {
    if (endReason != null) {
      throw new StoreException(endReason);
    }
    timeout = ANSWER_TIMEOUT;
    boolean needsRecovery = false;
    try {
      while (true) {
        try {
          Session current = session;
          if (current == null) {
            current = reconnect();
            needsRecovery = true;
          }
          if (needsRecovery) {
            recovery.run(current);
            needsRecovery = false;
          }
          T result = work.run(current);
          if (waitReason != null) {
            report.accept(member + " has its database again, and continues");
            waitReason = null;
            logged.clear();
          }
          return result;
        } catch (SQLException e) {
          // After a failed check, the recovery finds out the reason.
          if (!SqlErrors.isTransient(e) && !Statements.CHECK_FAILED.equals(e.getSQLState())) {
            throw new StoreException(SqlErrors.withRemedy(e), e);
          }
          Session failed = session;
          if (failed != null && !(SqlErrors.sparesSession(e) && failed.rollBack(ANSWER_TIMEOUT))) {
            disconnect();
          }
          pauseAfter(e);
          if (e instanceof SQLTimeoutException) {
            timeout = timeout.plus(ANSWER_TIMEOUT);
          }
        }
      }
    } catch (StoreException e) {
      end(String.valueOf(e.getMessage()));
      throw e;
    }
  }

  /** Connecting has worked before, so even a rejected password may be accepted again. */
  private Session reconnect() throws StoreException {
    while (true) {
      try {
        Session made = connect();
        made.execute(configure, ANSWER_TIMEOUT);
        return made;
      } catch (SQLException e) {
        disconnect();
        pauseAfter(e);
      }
    }
  }

  private void pauseAfter(SQLException e) throws StoreException {
    if (!Statements.CHECK_FAILED.equals(e.getSQLState())
        && !hasGivenUp()
        && !Thread.currentThread().isInterrupted()) {
      boolean isTransient = SqlErrors.isTransient(e);
      String reason =
          "%s is waiting for its database: %s"
              .formatted(member, isTransient ? SqlErrors.reason(e) : SqlErrors.withRemedy(e));
      waitReason = reason;
      onWait.run();
      if (logged.add(isTransient)) {
        report.accept(reason);
      }
    }
    pause(RETRY_INTERVAL);
  }

  /** Sleeps, but throws an exception after an interrupt or {@link #stopWaiting}. */
  void pause(Duration time) throws StoreException {
    try {
      if (givenUp.await(time.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new StoreException("it was closed while it waited for its database");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StoreException("the wait was interrupted", e);
    }
  }

  @Nullable String waitReason() {
    return waitReason;
  }

  void heartbeat() {
    Session current = session;
    if (current != null) {
      current.heartbeat();
    }
  }

  void stopWaiting() {
    givenUp.countDown();
  }

  private boolean hasGivenUp() {
    return givenUp.getCount() == 0;
  }

  private void disconnect() {
    Session old = session;
    if (old != null) {
      old.close();
      session = null;
    }
  }

  synchronized void end(String reason) {
    endReason = reason;
    disconnect();
  }
}
