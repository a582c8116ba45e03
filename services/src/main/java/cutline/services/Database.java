package cutline.services;

import cutline.services.Sql.Row;
import cutline.services.Transactions.Work;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Runs transactions for the library and for handlers, and limits how long they can hold locks. */
final class Database {

  /**
   * Plans each query once, with indexes, even if PostgreSQL thinks that a table is empty. To join a
   * table, compare the first column of its index like this: {@code id = ANY (ARRAY[other.id])}.
   * With a plain {@code =}, PostgreSQL may still read the table's whole index, and compare each row
   * with all others.
   */
  static final String BY_INDEX =
      "SET LOCAL enable_seqscan = off; SET LOCAL enable_bitmapscan = off;"
          + " SET LOCAL enable_hashjoin = off; SET LOCAL enable_mergejoin = off; SET LOCAL jit = off;"
          + " SET LOCAL plan_cache_mode = force_generic_plan";

  static final String LOCK_TIMEOUT = "SET LOCAL lock_timeout = '10s'";

  /**
   * If a process is frozen or offline, the database ends the process's transaction after a few
   * seconds. Other transactions wait longer than that for a lock, so they don't fail.
   */
  private static final String LIMITS =
      "SET LOCAL idle_in_transaction_session_timeout = '3s'; SET LOCAL tcp_user_timeout = '8s';"
          + LOCK_TIMEOUT;

  /**
   * Together with {@code tcp_user_timeout}, ends a transaction whose machine went offline in the
   * middle of a statement. {@link FrozenSessions} can't end the sessions of other roles, such as
   * the backup role.
   */
  private static final String TCP_KEEPALIVE =
      "SET LOCAL tcp_keepalives_idle = 3; SET LOCAL tcp_keepalives_interval = 1; ";

  private static final String OWN =
      "SET LOCAL synchronous_commit = on; SET LOCAL statement_timeout = '25s'; "
          + "SET LOCAL client_min_messages = warning; " // See Errors.requireReplicated.
          + TCP_KEEPALIVE
          + LIMITS
          + "; SET TRANSACTION ISOLATION LEVEL READ COMMITTED";

  /**
   * Opens a cursor that makes commits fail, so that handlers can't commit. A rollback closes the
   * cursor, and {@link #handled} notices that the cursor is gone.
   */
  private static final String HANDLING =
      "DECLARE cutline_handling CURSOR WITH HOLD FOR SELECT cutline.unfinished(); ";

  /** Runs deferred triggers before the commit, because no timeout applies to a commit. */
  private static final String HANDLED = "CLOSE cutline_handling; SET CONSTRAINTS ALL IMMEDIATE; ";

  static final String NO_SUCH_CURSOR = "34000";

  static final Duration HANDLER_TIMEOUT = Duration.ofMinutes(5);

  private final DataSource source;

  /** A framework's transactions for handlers; {@code null} to use this class's own. */
  private final @Nullable Transactions framework;

  private final Duration handlerTimeout;

  /** The settings of a handler's transaction, as statements. */
  private final String settings;

  /** The settings as {@code set_config} calls. One query is faster than several statements. */
  private final String settingColumns;

  private final Encoding encoding = new Encoding();
  private volatile @Nullable String url;

  Database(DataSource source) {
    this(source, null, HANDLER_TIMEOUT);
  }

  Database(DataSource source, @Nullable Transactions framework, Duration handlerTimeout) {
    this.source = source;
    this.framework = framework;
    this.handlerTimeout = handlerTimeout;
    // KeepAlive must give up first, so that it can tell other instances before the locks are gone.
    long millis = handlerTimeout.toMillis() * 21 / 20;
    settings =
        "%s; SET LOCAL statement_timeout = '%s'; SET LOCAL synchronous_commit = 'off';"
            .formatted(LIMITS, millis);
    settingColumns =
        settings.replaceAll("SET LOCAL (\\w+) = '?(.*?)'?;", "set_config('$1', '$2', true),");
  }

  Encoding encoding() {
    return encoding;
  }

  Duration handlerTimeout() {
    return handlerTimeout;
  }

  /**
   * Returns the JDBC URL without its options, which may contain a password. The result is cached,
   * because some drivers report another URL after a failover.
   */
  String url() throws Exception {
    String known = url;
    if (known == null) {
      known = run(connection -> "" + connection.getMetaData().getURL()).split("\\?", 2)[0];
      url = known;
    }
    return known;
  }

  boolean hasFramework() {
    return framework != null;
  }

  boolean canHandle() {
    return framework == null || framework.isReady();
  }

  void requireReady() {
    if (!canHandle()) {
      throw new IllegalStateException("call retry() only while the application is running");
    }
  }

  /** In simple mode, PostgreSQL's driver may not escape the backslash that starts binary data. */
  void requireExactBytes() throws Exception {
    byte[] two = {'1', '2'};
    if (transaction(connection -> Sql.number(connection, "SELECT length(?::bytea)", two))
        != two.length) {
      throw new IllegalStateException(
          "the JDBC driver would corrupt payloads: turn on standard_conforming_strings, or remove preferQueryMode=simple from the URL");
    }
  }

  OpenTransaction open() throws SQLException {
    return OpenTransaction.begin(source);
  }

  private <T extends @Nullable Object> T run(Work<T> work) throws Exception {
    try (OpenTransaction transaction = open()) {
      T result = work.in(transaction.connection());
      transaction.commit();
      return result;
    }
  }

  <T extends @Nullable Object> T transaction(Work<T> work) throws Exception {
    return run(connection -> {
      Sql.update(connection, OWN + "; " + BY_INDEX);
      return work.in(connection);
    });
  }

  /** Runs a {@link Sql#query} as a whole transaction, in a single round trip. */
  <T> List<T> atOnce(Row<T> row, String sql, Object... arguments) throws Exception {
    return run(connection -> Sql.query(connection, row, OWN + "; " + sql + "; COMMIT", arguments));
  }

  /**
   * Runs a transaction for message handlers. {@code work} must call {@link #handled} after the last
   * handler. If the handlers take too long, {@code onTimeout} runs, and the connection is closed.
   */
  <T extends @Nullable Object> T handling(
      Work<T> work, Runnable onTimeout, Callable<Boolean> isLost) throws Exception {
    return handling(work, new KeepAlive(handlerTimeout, onTimeout, isLost));
  }

  <T extends @Nullable Object> T handling(Work<T> work, KeepAlive keepAlive) throws Exception {
    try (keepAlive) {
      Work<T> pinged = connection -> work.in(keepAlive.start(connection));
      return framework == null ? run(pinged) : framework.run(pinged);
    }
  }

  <T extends @Nullable Object> T handling(Work<T> work) throws Exception {
    return handling(work, () -> {}, () -> false);
  }

  /**
   * Ends the session that runs a transaction, if there is one. Closing the connection isn't enough:
   * the server would first finish all statements that it has received, such as a whole batch.
   * Returns at once, because the pool may be full until the caller has closed that connection.
   */
  void terminate(long transaction, Consumer<String> log) {
    String sql =
        "SET LOCAL ROLE NONE; SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity"
            + " WHERE datname = current_database() AND backend_xid = ?::text::xid8::xid";
    Threads.POOL.execute(() -> {
      try {
        transaction(connection -> Sql.number(connection, sql, transaction));
      } catch (Exception e) {
        log.accept("could not end the transaction of a handler that did not return: " + e);
      }
    });
  }

  /**
   * Returns whether a transaction has ended. Ends it if it is waiting for the rest of a statement.
   * If it is waiting for a lock, ends the sessions of frozen instances. We can't rely on the lock
   * timeout for that, because timeouts are late if the database's clock has been set back.
   */
  boolean isLost(long transaction, Consumer<String> log) throws Exception {
    if (transaction(other -> FrozenSessions.endOwn(other, transaction))) {
      log.accept(
          "ended a handler's transaction, because a statement took more than 10 seconds to transmit");
      return true;
    }
    if (transaction(other -> FrozenSessions.endIfWaiting(other, transaction))) {
      log.accept(FrozenSessions.ENDED);
    }
    String locks = "SELECT count(*) FROM pg_locks WHERE transactionid = ?::text::xid8::xid";
    return transaction(other -> Sql.number(other, locks, transaction) == 0);
  }

  /** Begins a {@link #handling} transaction with a {@link Sql#query}, in a single round trip. */
  <T> List<T> begin(Connection connection, Row<T> row, String sql, @Nullable Object... arguments)
      throws SQLException {
    String all = settings + HANDLING + sql;
    if (framework != null) {
      return Sql.query(connection, row, all, arguments);
    }
    connection.setAutoCommit(true); // Otherwise, older drivers send BEGIN in a packet of its own.
    List<T> rows = Sql.query(connection, row, "BEGIN; " + all, arguments);
    connection.setAutoCommit(false);
    return rows;
  }

  /** Calls a handler in a {@link #handling} transaction. Its statements may take minutes. */
  @SuppressWarnings("try")
  void call(
      MessageHandler handler,
      Connection connection,
      String sender,
      Message message,
      boolean isBatch)
      throws Exception {
    connection.setNetworkTimeout(Runnable::run, 2 * (int) handlerTimeout.toMillis());
    try (AutoCloseable unused = () -> DriverConnection.refuseOpenCopy(connection);
        HandlerConnection own = new HandlerConnection(connection, isBatch)) {
      own.call(handler, sender, message);
    } catch (VirtualMachineError e) {
      connection.abort(Runnable::run); // The driver may have sent only half of a statement.
      throw e;
    } catch (Exception e) {
      throw Errors.state(e).isEmpty() ? withHiddenError(connection, e) : e;
    }
  }

  /**
   * Reveals a temporary error that a handler has hidden before it failed. For example, Hibernate's
   * {@code find} may return {@code null} instead of throwing. The driver remembers which error has
   * aborted the transaction.
   */
  private static Exception withHiddenError(Connection connection, Exception failure) {
    try {
      Sql.number(connection, "SELECT 1");
    } catch (SQLException e) {
      String state = Errors.state(e);
      if (Errors.ALREADY_ABORTED.equals(e.getSQLState())
          && state.matches(Errors.TEMPORARY)
          && !state.equals(Errors.CANCELED)) { // The handler may have canceled a COPY on purpose.
        return new SQLException(Errors.text(e.getCause()), state, failure);
      }
    }
    return failure;
  }

  /**
   * Ends a {@link #handling} transaction. A framework makes the commit itself, and always waits for
   * the disk, because its caches would keep a commit that a crash has undone.
   *
   * @param isDurable whether the commit waits for the disk. Otherwise, the transaction may be lost
   *     if the server crashes, unless {@link ServiceRow#durableState} was called after the commit
   */
  void handled(Connection connection, boolean isDurable) throws SQLException {
    try {
      String durable = isDurable || framework != null ? "SET LOCAL synchronous_commit = on; " : "";
      Sql.update(connection, HANDLED + durable + (framework == null ? "COMMIT" : ""));
    } catch (SQLException e) {
      requireCursor(e);
      throw e;
    }
  }

  /**
   * Does the work of {@link #handled} and {@link #begin} in a single round trip, without waiting
   * for the disk. Returns the result of selecting {@code columns}, which must limit their own waits
   * for locks.
   */
  <T> T commitAndBegin(
      Connection connection, Row<T> row, String columns, @Nullable Object... arguments)
      throws SQLException {
    String sql = HANDLED + "COMMIT AND CHAIN; SELECT " + settingColumns + columns + "; " + HANDLING;
    try {
      return Sql.one(connection, row, sql, arguments);
    } catch (SQLException e) {
      requireCursor(e);
      throw e;
    }
  }

  /** Returns whether a handler has ended its transaction, which closes the library's cursor. */
  static boolean hasEndedTransaction(@Nullable Throwable failure) {
    return Errors.state(failure).equals(NO_SUCH_CURSOR)
        && Errors.text(failure).contains("cutline_handling");
  }

  /** Returns whether {@link #handled} or {@link #commitAndBegin} failed before its commit. */
  static boolean hasSkippedCommit(Throwable failure) {
    return hasEndedTransaction(failure)
        || (failure instanceof SQLException e && Errors.ALREADY_ABORTED.equals(e.getSQLState()));
  }

  /**
   * Rolls back the connection's current transaction, and returns whether an earlier one in the same
   * session has committed. Returns false if that is unknown. After a crash, PostgreSQL may give the
   * id to a new transaction, so the answer of any other session doesn't count.
   *
   * @param session the {@link DriverConnection} on which the transaction began
   */
  static boolean hasCommitted(Connection connection, Connection session, long transaction) {
    String sql = "ROLLBACK; SELECT count(*) WHERE pg_xact_status(?::text::xid8) = 'committed'";
    try {
      return Sql.number(connection, sql, transaction) > 0 && !session.isClosed();
    } catch (SQLException e) {
      return false;
    }
  }

  /**
   * Runs {@code repair} in a new transaction if a failed handler {@link #hasCommitted} by itself.
   * It can do that if it bypasses its connection and closes the library's cursor. Call this only if
   * the library hasn't tried to commit.
   */
  static void ifCommitted(
      Connection connection, Connection session, long transaction, Work<?> repair)
      throws Exception {
    if (hasCommitted(connection, session, transaction)) {
      Sql.update(connection, OWN);
      repair.in(connection);
      Sql.update(connection, "COMMIT");
    }
  }

  private static void requireCursor(SQLException failure) {
    if (hasEndedTransaction(failure)) {
      throw new IllegalStateException("a message handler ended its own transaction", failure);
    }
  }

  /**
   * Call this after a {@link #handling} transaction. A framework runs listeners after {@link
   * #handled}. If one of them hides an SQL error, PostgreSQL turns the commit into a rollback, and
   * the driver doesn't report that.
   */
  void requireCommitted(long transaction) throws Exception {
    String sql = "SELECT count(*) WHERE pg_xact_status(?::text::xid8) = 'aborted'";
    if (framework != null && atOnce(row -> row.getLong(1), sql, transaction).getFirst() > 0) {
      throw new IllegalStateException(
          "the transaction was rolled back: a listener may have caught an SQL error during the commit");
    }
  }
}
