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

/**
 * Runs a member's statements on one session at a time. If the server becomes unavailable, this
 * class waits, opens a new session if necessary, and repeats the statements. So to its callers, an
 * outage is only a slow call.
 */
final class Database {

  static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(250);

  /** Long enough for the driver to give up on several hosts. */
  private static final Duration CONNECT_TIMEOUT = Duration.ofMinutes(1);

  /**
   * Runs on each new session before the statements are repeated, for example to take the lock back.
   */
  interface Recovery {
    void run(Session session) throws SQLException, StoreException;
  }

  /** Statements that are safe to repeat, even if an earlier attempt has taken effect. */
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

  /** The open session; {@code null} before the first connection, and after a disconnect. */
  private volatile @Nullable Session session;

  /**
   * How long to wait for the current statement. It grows after each timeout, because a huge batch
   * may just need more time, and would otherwise never be committed.
   */
  private Duration timeout = ANSWER_TIMEOUT;

  /** Why no more statements can run; {@code null} while they can. */
  private @Nullable String endReason;

  /** The latest error of the current outage, as a sentence; {@code null} if there is no outage. */
  private volatile @Nullable String waitReason;

  /**
   * The kinds of errors that have been logged during the current outage: {@code true} stands for
   * transient ones, and {@code false} for all others. Each kind is logged once. So retries don't
   * flood the log, but a rejected password still appears after a lost connection.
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

  /** Opens a session that no other client shares, but doesn't configure it. */
  synchronized Session connect() throws SQLException {
    return Poolers.requireOwnSession(replaceSession(), this::replaceSession);
  }

  /** Refuses a replica before reading from it, because its lag would look like lost commits. */
  private Session replaceSession() throws SQLException {
    disconnect();
    Session made = new Session(this::hasGivenUp, warnings);
    session = made;
    made.connect(source, CONNECT_TIMEOUT);
    if ((Boolean) made.execute(Statements.IS_READ_ONLY, ANSWER_TIMEOUT).getFirst()[0]) {
      throw SqlErrors.readOnly();
    }
    return made;
  }

  List<Object[]> execute(Sql sql, Recovery recovery) throws StoreException {
    return run(current -> current.execute(sql, timeout), recovery);
  }

  /**
   * Repeats the work until it succeeds. An error that waiting can't fix ends this call and all
   * later ones.
   *
   * <p>After a transient error, the session is kept if it still works. Closing it would release the
   * member's lock, and a standby could then replace a healthy process.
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
          // A failed owner check doesn't say why it failed. So we treat it like a lost session:
          // the recovery then reads the member's row, and throws an exception with the reason.
          if (!SqlErrors.isTransient(e) && !Statements.CHECK_FAILED.equals(e.getSQLState())) {
            throw new StoreException(SqlErrors.withRemedy(e), e);
          }
          Session failed = session;
          if (failed != null
              && !(SqlErrors.keepsSessionUsable(e) && failed.rollBack(ANSWER_TIMEOUT))) {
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
    } catch (Error e) {
      disconnect(); // The session may hold half a commit, and a poison record is still to come.
      throw e;
    }
  }

  /**
   * Tries to connect until it succeeds. These settings have worked before, so every error counts as
   * an outage: even a rejected password may be accepted again.
   */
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

  /**
   * Reports an outage, and sleeps until the next attempt. A failed owner check is no outage, and
   * neither is an error that we have caused by closing the store or interrupting the thread.
   */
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

  /** Closes the session, and makes all later statements fail with this reason. */
  synchronized void end(String reason) {
    endReason = reason;
    disconnect();
  }
}
