package cutline.services;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** Passes the messages that were set aside to the handler again. */
final class SetAsideRetry {

  /** The database has to read a page's keys, and each key may be almost a megabyte long. */
  static final int PAGE_SIZE = 500;

  /**
   * Messages with the same {@code order} must be handled in the order of their ids. It is a hash of
   * the sender and the key, because long keys would fill the heap.
   */
  private record Waiting(long id, String sender, long order, String server) {}

  /**
   * One pass through the table, up to the id {@code last}. A message with a higher id waits for the
   * next pass, because an earlier message with its key may be committed after we have read past its
   * id.
   */
  private record Pass(long last, String server) {

    /**
     * Makes the transaction's commit wait until the messages are on disk. Otherwise, a crash could
     * undo their rows, and give their ids to other messages.
     */
    static Pass begin(Connection connection) throws SQLException {
      String sql = "SELECT max(id), %s FROM cutline.set_aside".formatted(ServiceRow.SERVER);
      Pass pass = Sql.one(connection, row -> new Pass(row.getLong(1), row.getString(2)), sql);
      if (pass.last() > 0) {
        // Don't wait for a standby, which may be offline. Each attempt notices a failover anyway.
        Sql.update(connection, "SET LOCAL synchronous_commit = local");
        ServiceRow.durableState(connection);
      }
      return pass;
    }
  }

  /** Ends the whole retry, for a reason that has nothing to do with the current message. */
  static final class Aborted extends IllegalStateException {
    private static final long serialVersionUID = 1;

    Aborted(String reason) {
      super(reason);
    }
  }

  private final Database database;
  private final MessageHandler handler;
  private final Consumer<String> log;

  SetAsideRetry(Database database, MessageHandler handler, Consumer<String> log) {
    this.database = database;
    this.handler = handler;
    this.log = log;
  }

  /** Returns how many messages have been handled. */
  int run() throws Exception {
    database.requireReady();
    Set<Long> refused = new HashSet<>();
    int taken = 0;
    int before;
    do { // Meanwhile, later messages with the same keys may have been set aside.
      before = taken;
      Pass pass = database.transaction(Pass::begin);
      List<Waiting> page = page(pass, 0);
      while (!page.isEmpty()) {
        for (Waiting each : page) {
          taken += refused.contains(each.order()) ? 0 : retry(each, refused);
        }
        page = page(pass, page.getLast().id());
      }
    } while (taken > before);
    return taken;
  }

  /** Returns 1 if the message is now handled. If it fails, adds its order to {@code refused}. */
  private int retry(Waiting waiting, Set<Long> refused) throws Exception {
    Attempt attempt = new Attempt(waiting);
    // The caller's thread may carry state, such as JPA's cached entities, that handlers must not
    // share.
    Future<Integer> result = Threads.POOL.submit(attempt::run);
    try {
      return result.get(database.handlerTimeout().plusSeconds(5).toNanos(), NANOSECONDS);
    } catch (InterruptedException e) {
      attempt.interrupt(result);
      throw e;
    } catch (Throwable e) {
      if (e.getCause() instanceof Aborted aborted) {
        throw aborted;
      }
      attempt.interrupt(result);
      if (e instanceof TimeoutException && attempt.hasCommitted()) {
        log.accept("a listener did not return after a retried message was committed");
        return 1;
      }
      database.requireReady(); // Otherwise, the message isn't to blame.
      refused.add(waiting.order());
      FrozenSessions.endAfter(e, database, log); // Otherwise, later calls would fail, too.
      attempt.report(
          result.state() == Future.State.FAILED && !attempt.isAbandoned
              ? Errors.text(result.exceptionNow())
              : "its handler did not return");
      return 0;
    }
  }

  private List<Waiting> page(Pass pass, long after) throws Exception {
    if (after >= pass.last()) {
      return List.of();
    }
    String sql =
        "SELECT id, sender, coalesce(hashtextextended(sender || ' ' || key, 0), id) FROM cutline.set_aside WHERE id > ? AND id <= ? ORDER BY id LIMIT ?";
    Sql.Row<Waiting> waiting =
        row -> new Waiting(row.getLong(1), row.getString(2), row.getLong(3), pass.server());
    return database.transaction(connection -> {
      requireServer(connection, pass.server());
      return Sql.query(connection, waiting, sql, after, pass.last(), PAGE_SIZE);
    });
  }

  /** A failover may have undone earlier attempts, so the order of messages could change. */
  private static void requireServer(Connection connection, String server) throws SQLException {
    if (!Sql.one(connection, row -> row.getString(1), "SELECT " + ServiceRow.SERVER)
        .equals(server)) {
      throw new Aborted("the database was restarted or replaced during the retry: try again");
    }
  }

  private final class Attempt {
    private final Waiting waiting;
    private volatile long transaction;
    private volatile boolean isLocked;
    private volatile boolean isAbandoned;
    private volatile boolean hasReturned;

    private Attempt(Waiting waiting) {
      this.waiting = waiting;
    }

    private int run() throws Exception {
      int taken =
          database.handling(
              this::take,
              this::abandon,
              () -> transaction != 0 && database.isLost(transaction, log));
      try {
        if (taken > 0) {
          database.requireCommitted(transaction);
        } else if (database.hasFramework() && database.transaction(this::isSetAside)) {
          // At REPEATABLE READ, the transaction couldn't see the message. Later messages must wait.
          throw new Aborted(
              "the connection pool began a transaction before the message was set aside: try again");
        }
      } catch (SQLException e) {
        throw new Aborted("could not check whether a retry has committed: " + Errors.text(e));
      }
      return taken;
    }

    private boolean hasCommitted() throws Exception {
      return hasReturned && !database.transaction(this::isSetAside);
    }

    private boolean isSetAside(Connection connection) throws SQLException {
      requireServer(connection, waiting.server());
      String sql = "SELECT count(*) FROM cutline.set_aside WHERE id = ?";
      return Sql.number(connection, sql, waiting.id()) > 0;
    }

    private int take(Connection connection) throws Exception {
      String sql =
          "LOCK cutline.hanging IN ROW SHARE MODE; " // See FrozenSessions.
              + "DELETE FROM cutline.set_aside WHERE id = ? RETURNING pg_current_xact_id(), "
              + StoredMessage.COLUMNS;
      Sql.Row<Message> stored =
          row -> {
            transaction = row.getLong(1);
            return StoredMessage.read(row, 2);
          };
      List<Message> messages;
      try {
        messages = database.begin(connection, stored, sql, waiting.id());
      } catch (SQLException e) {
        isLocked = Errors.LOCK_TIMEOUT.equals(e.getSQLState());
        throw e;
      }
      requireServer(connection, waiting.server());
      if (messages.isEmpty()) { // Another instance was faster.
        database.handled(connection, true);
      } else {
        handle(connection, messages.getFirst());
      }
      return messages.size();
    }

    private void handle(Connection connection, Message message) throws Exception {
      Message copy = // The handler may change the payload.
          new Message(message.type(), message.key(), message.headers(), message.payload().clone());
      Connection session = DriverConnection.of(connection);
      try {
        database.call(handler, connection, waiting.sender(), copy, false);
        markReturned();
        database.handled(connection, true);
      } catch (Throwable e) {
        if (!hasReturned || Database.hasSkippedCommit(e)) {
          Database.ifCommitted(
              connection,
              session,
              transaction,
              own -> SetAside.putBack(own, waiting.id(), waiting.sender(), message));
        }
        throw e;
      }
    }

    private synchronized void markReturned() throws InterruptedException {
      if (isAbandoned) { // The handler may have stopped halfway.
        throw new InterruptedException("the handler was interrupted");
      }
      hasReturned = true;
    }

    /**
     * Interrupts the handler, because it may hold something that other messages need. Spares a
     * framework's listeners that run after the commit, because nothing would repeat their work.
     */
    private synchronized void interrupt(Future<?> result) {
      if (!hasReturned && !result.isDone()) {
        isAbandoned = true;
        result.cancel(true);
      }
    }

    private void abandon() {
      isAbandoned = true;
      database.terminate(transaction, log);
    }

    /** Stores why the attempt has failed, or logs it if the message is locked. */
    private void report(String why) throws Exception {
      String failed = "could not retry the set-aside message %s: ".formatted(waiting.id());
      if (isLocked) {
        log.accept(failed + "it is locked, perhaps because another instance is retrying it");
        return;
      }
      try {
        database.transaction(own -> {
          requireServer(own, waiting.server());
          return SetAside.setReason(own, waiting.id(), database.encoding().storable(own, why));
        });
      } catch (SQLException e) {
        if (!Errors.LOCK_TIMEOUT.equals(e.getSQLState())) {
          throw e;
        }
        log.accept(failed + why);
      }
    }
  }
}
