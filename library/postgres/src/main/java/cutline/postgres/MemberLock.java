package cutline.postgres;

import static cutline.postgres.Database.ANSWER_TIMEOUT;

import cutline.runtime.store.Store.StoreException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * The advisory lock that decides which process may try to claim a member's state.
 *
 * <p>A frozen process keeps its session, and so would keep the lock forever. Therefore, a process
 * that waits for the lock checks the holder's session twice a second. If the server has been
 * waiting for the holder for ten checks, the holder has timed out, and the waiting process ends its
 * session. A healthy holder never times out: either it sends a {@link Session#heartbeat}, or it is
 * itself waiting for the server.
 *
 * <p>We count checks instead of seconds. Otherwise, a pause of the server or of the waiting process
 * would make a healthy holder time out.
 */
final class MemberLock {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final int POLLS_PER_CHECK = 10;
  private static final int MAX_UNCHANGED_CHECKS = 10;

  /**
   * How long a standby leaves a free lock to the owner after an outage. An idle owner takes up to
   * three seconds to notice that its session has ended.
   */
  private static final Duration HEAD_START = Duration.ofSeconds(5);

  /**
   * The session that has the lock.
   *
   * @param activity the session's process id, and when it last started or finished a statement
   * @param awaitsClient whether the server is waiting for the process, and not the reverse
   * @param isWatchable whether this process's role can see and end the session
   */
  private record Holder(String activity, boolean awaitsClient, boolean isWatchable) {
    static final Holder NONE = new Holder("", false, true);

    static Holder of(Object[] row) {
      return new Holder((String) row[0], (Boolean) row[1], (Boolean) row[2]);
    }
  }

  private final Database database;
  private final Statements statements;
  private final Consumer<String> report;

  /** The holder that the last check found. */
  private Holder holder = Holder.NONE;

  /** How many checks in a row have found that holder without any new activity. */
  private int unchangedChecks;

  MemberLock(Database database, Statements statements, Consumer<String> report) {
    this.database = database;
    this.statements = statements;
    this.report = report;
  }

  /**
   * Takes the lock when the store is opened, or fails if another process has it. After an outage,
   * use {@link #takeBack} instead, because the holder may then be this process's own abandoned
   * session.
   */
  void takeOrFail(Session first) throws SQLException, StoreException {
    // If the last holder has just exited, the server needs a moment to release its lock.
    if (!take(first, statements.lock("3s"))) {
      throw new StoreException(
          statements.member()
              + " is already in use by another process. If that process is gone, try again in a minute, with any synchronous replica running. Behind a proxy, end its session with pg_terminate_backend");
    }
  }

  /**
   * Tries to get the lock back on a new session. This process joins the server's queue for the
   * lock, so it comes before any standby, which only polls. If the lock isn't free within half a
   * second, checks the holder, and returns {@code false}.
   */
  boolean takeBack(Session session) throws SQLException, StoreException {
    if (take(session, statements.lock("500ms"))) {
      return true;
    }
    checkHolder(session);
    database.pause(Duration.ZERO); // Fails once the store is closed.
    return false;
  }

  private static boolean take(Session session, Sql lock) throws SQLException {
    try {
      session.execute(lock, ANSWER_TIMEOUT);
      return true;
    } catch (SQLException e) {
      if (!SqlErrors.LOCKED.equals(e.getSQLState())) {
        throw e;
      }
      return false; // Another session has held the lock for the whole timeout.
    }
  }

  /**
   * Waits until the lock is free, and takes it. An operator may stop the owner once {@code onWait}
   * has run, so we first try the statements that a takeover needs.
   */
  void standBy(Runnable onWait) throws StoreException {
    for (long polls = 0; !database.run(this::tryLock, session -> giveHeadStart()); polls++) {
      if (polls % POLLS_PER_CHECK == 0) {
        watchHolder();
      }
      if (polls == 0) {
        database.execute(statements.endHolder("matches no session"), session -> giveHeadStart());
        onWait.run();
      }
      database.pause(POLL_INTERVAL);
    }
  }

  /**
   * Takes the lock if it is free, and returns whether it did. If the server turns read-only, the
   * owner closes its session, which frees the lock. A standby must treat that as an outage, too, or
   * it would replace a healthy owner.
   */
  private boolean tryLock(Session session) throws SQLException {
    List<Object[]> answer = session.execute(statements.tryLock(), ANSWER_TIMEOUT);
    if (answer.isEmpty()) {
      throw SqlErrors.readOnly();
    }
    return (Boolean) answer.getFirst()[0];
  }

  /**
   * Checks the holder, and doesn't return while the server is stuck in one of the holder's
   * statements. Such a holder is healthy, but soon gives up its session and opens another. If we
   * polled in between, we would take its lock.
   */
  private void watchHolder() throws StoreException {
    while (database.run(this::checkHolder, session -> giveHeadStart())) {
      giveHeadStart();
    }
  }

  /**
   * An outage ends the owner's session, too, and so frees its lock. We wait before we poll again,
   * so that the owner can take the lock back and isn't replaced needlessly.
   */
  private void giveHeadStart() throws StoreException {
    database.pause(HEAD_START);
  }

  /**
   * Checks the holder's session, and ends it if the holder has timed out. Returns whether, as of
   * the previous check, the server had been stuck in one of the holder's statements for just as
   * long.
   */
  private boolean checkHolder(Session session) throws SQLException {
    Holder last = holder;
    boolean wasStuck = unchangedChecks >= MAX_UNCHANGED_CHECKS && !last.awaitsClient();
    List<Object[]> found = session.execute(statements.readHolder(), ANSWER_TIMEOUT);
    holder = found.isEmpty() ? Holder.NONE : Holder.of(found.getFirst());
    unchangedChecks =
        holder.equals(last) && holder.isWatchable() && !found.isEmpty() ? unchangedChecks + 1 : 0;
    if (!holder.isWatchable() && last.isWatchable()) {
      report.accept(
          "this process can't replace the owner of %s if that freezes. Give all processes the same role, or grant this one pg_read_all_stats and pg_signal_backend, and keep track_activities on"
              .formatted(statements.member()));
    }
    if (unchangedChecks >= MAX_UNCHANGED_CHECKS && holder.awaitsClient()) {
      unchangedChecks = 0;
      if (!session.execute(statements.endHolder(holder.activity()), ANSWER_TIMEOUT).isEmpty()) {
        report.accept(
            "the process that holds %s has timed out, so this one has ended that process's session"
                .formatted(statements.member()));
      }
    }
    return wasStuck;
  }
}
