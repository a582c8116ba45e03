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
 * <p>A process that waits for the lock looks at its holder twice a second, and ends that session
 * once it has been silent for ten looks. A living holder is never silent: either it sends a {@link
 * Session#heartbeat}, or it is itself waiting for the server. Looks are counted instead of seconds,
 * so that a pause of the server, or of the waiting process, counts only once.
 */
final class MemberLock {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final int POLLS_PER_LOOK = 10;
  private static final int MAX_SILENT_LOOKS = 10;

  /** An idle owner takes up to three seconds to notice that an outage has ended its session. */
  private static final Duration HEAD_START = Duration.ofSeconds(5);

  /**
   * The session that has the lock.
   *
   * @param sign changes whenever the session begins or ends a statement
   * @param awaitsClient whether the server is waiting for the process, and not the reverse
   * @param isWatchable whether this process's role can see and end the session
   */
  private record Holder(String sign, boolean awaitsClient, boolean isWatchable) {
    static final Holder NONE = new Holder("", false, true);

    static Holder of(Object[] row) {
      return new Holder((String) row[0], (Boolean) row[1], (Boolean) row[2]);
    }
  }

  private final Database database;
  private final Statements statements;
  private final Consumer<String> report;
  private Holder holder = Holder.NONE;
  private int sameLooks;

  MemberLock(Database database, Statements statements, Consumer<String> report) {
    this.database = database;
    this.statements = statements;
    this.report = report;
  }

  /** Only at first. Later, this process's own abandoned session may be holding the lock. */
  void takeOrFail(Session first) throws SQLException, StoreException {
    if (!take(
        first, statements.lock("3s"))) { // Long enough to notice a process that has just ended.
      throw new StoreException(
          statements.member()
              + " is already in use by another process. If that process is gone, try again in a minute, with any synchronous standby server running. Behind a proxy, end its session with pg_terminate_backend");
    }
  }

  /**
   * Queues for the lock on a new session, which puts this process before any standby node. If that
   * takes half a second, looks at the holder, and returns {@code false}.
   */
  boolean takeBack(Session session) throws SQLException, StoreException {
    if (take(session, statements.lock("500ms"))) {
      return true;
    }
    look(session);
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
      return false;
    }
  }

  /** Waits until the lock is free, and takes it. */
  void standBy(Runnable onWait) throws StoreException {
    for (long polls = 0; !database.run(this::tryLock, session -> giveHeadStart()); polls++) {
      if (polls == 0) {
        onWait.run();
      }
      database.pause(POLL_INTERVAL);
      if (polls % POLLS_PER_LOOK == 0) {
        watch();
      }
    }
  }

  /** On a read-only server, the owner has let go of its lock, so that is an outage here, too. */
  private boolean tryLock(Session session) throws SQLException {
    List<Object[]> answer = session.execute(statements.tryLock(), ANSWER_TIMEOUT);
    if (answer.isEmpty()) {
      throw SqlErrors.readOnly();
    }
    return (Boolean) answer.getFirst()[0];
  }

  /** A holder that the server keeps waiting soon gives up its session, and opens another. */
  private void watch() throws StoreException {
    while (database.run(this::look, session -> giveHeadStart())) {
      giveHeadStart();
    }
  }

  /** After an outage, the owner has lost its lock, too, and must be able to take it back. */
  private void giveHeadStart() throws StoreException {
    database.pause(HEAD_START);
  }

  /** Ends a silent holder. Returns whether the last look found it stuck in one statement. */
  private boolean look(Session session) throws SQLException {
    Holder last = holder;
    boolean wasStuck = sameLooks >= MAX_SILENT_LOOKS && !last.awaitsClient();
    List<Object[]> found = session.execute(statements.readHolder(), ANSWER_TIMEOUT);
    holder = found.isEmpty() ? Holder.NONE : Holder.of(found.getFirst());
    sameLooks = holder.equals(last) && holder.isWatchable() && !found.isEmpty() ? sameLooks + 1 : 0;
    if (!holder.isWatchable() && last.isWatchable()) {
      report.accept(
          "this process can't replace the owner of %s if that freezes. Give all processes the same role, or grant this one pg_read_all_stats and pg_signal_backend, and keep track_activities on"
              .formatted(statements.member()));
    }
    if (sameLooks >= MAX_SILENT_LOOKS && holder.awaitsClient()) {
      sameLooks = 0;
      if (!session.execute(statements.endHolder(holder.sign()), ANSWER_TIMEOUT).isEmpty()) {
        report.accept(
            "the process that holds %s is silent, so this one has ended that process's session"
                .formatted(statements.member()));
      }
    }
    return wasStuck;
  }
}
