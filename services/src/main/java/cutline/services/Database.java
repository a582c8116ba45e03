package cutline.services;

import cutline.services.Transactions.Work;
import java.sql.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

final class Database {

  @FunctionalInterface
  interface Row<T> {
    T of(ResultSet row) throws SQLException;
  }

  /** Makes queries use indexes, even if PostgreSQL still thinks that a table is empty. */
  private static final String BY_INDEX =
      "; SET LOCAL enable_seqscan = off; SET LOCAL enable_bitmapscan = off;"
          + " SET LOCAL enable_hashjoin = off; SET LOCAL enable_mergejoin = off; SET LOCAL jit = off";

  /**
   * If a process is frozen or offline, the database ends the process's transaction after a few
   * seconds. Other transactions wait longer than that for a lock, so they don't fail.
   */
  private static final String LIMITS =
      "SET LOCAL idle_in_transaction_session_timeout = '3s'; SET LOCAL tcp_user_timeout = '8s';"
          + " SET LOCAL lock_timeout = '10s'";

  private static final String OWN =
      "SET LOCAL synchronous_commit = on; SET LOCAL statement_timeout = '25s'; "
          + LIMITS
          + "; SET TRANSACTION ISOLATION LEVEL READ COMMITTED"
          + BY_INDEX;

  /**
   * Opens a cursor that makes commits fail, so that handlers can't commit. A rollback closes the
   * cursor, and {@link #handled} notices that the cursor is gone.
   */
  private static final String HANDLING =
      LIMITS
          + "; SET LOCAL statement_timeout = %s; DECLARE cutline_handling CURSOR WITH HOLD FOR SELECT cutline.unfinished()";

  private static final String HANDLED = "CLOSE cutline_handling; SET LOCAL synchronous_commit = ";

  /** Allows a longer pause before the commit, because a framework may still have work to do. */
  private static final String AWAIT_FRAMEWORK =
      "SET LOCAL idle_in_transaction_session_timeout = '1min'";

  private static final String NO_SUCH_CURSOR = "34000";

  /** How the SQLSTATEs of errors in the data begin. */
  private static final String INVALID_DATA = "22";

  private static final int MAX_ASCII = 127;

  private static final Duration NETWORK_TIMEOUT = Duration.ofSeconds(30);

  /** How long a handler may take. Kafka's {@code max.poll.interval.ms} has the same default. */
  static final Duration HANDLER_TIMEOUT = Duration.ofMinutes(5);

  private final Transactions own;
  private final Transactions handling;
  private final Duration handlerTimeout;

  /** Which characters outside ASCII the database can store. Its encoding may lack some. */
  private final Map<Integer, Boolean> storable = new ConcurrentHashMap<>();

  Database(DataSource source) {
    this(source, new PlainTransactions(source, NETWORK_TIMEOUT), HANDLER_TIMEOUT);
  }

  Database(DataSource source, Transactions handling, Duration handlerTimeout) {
    this.own = new PlainTransactions(source, NETWORK_TIMEOUT);
    this.handling = handling;
    this.handlerTimeout = handlerTimeout;
  }

  private boolean ownsConnections() {
    return handling instanceof PlainTransactions;
  }

  <T extends @Nullable Object> T transaction(Work<T> work) throws Exception {
    return own.run(connection -> {
      update(connection, OWN);
      return work.in(connection);
    });
  }

  /**
   * Runs a transaction for message handlers. {@code work} must call {@link #handled} after the last
   * handler. If the handlers take too long, {@code onTimeout} runs on another thread.
   */
  <T extends @Nullable Object> T handling(
      Work<T> work, Runnable onTimeout, Callable<Boolean> isLost) throws Exception {
    AtomicReference<@Nullable KeepAlive> running = new AtomicReference<>();
    try {
      return handling.run(connection -> {
        KeepAlive keepAlive = new KeepAlive(connection, handlerTimeout, onTimeout, isLost);
        running.set(keepAlive);
        try {
          return work.in(connection);
        } finally {
          keepAlive.stopPings();
        }
      });
    } finally { // End the timeout only now, because a rollback may hang, too.
      KeepAlive keepAlive = running.get();
      if (keepAlive != null) {
        keepAlive.close();
      }
    }
  }

  /** Runs a transaction for message handlers that nobody waits for. */
  <T extends @Nullable Object> T handling(Work<T> work) throws Exception {
    return handling(work, () -> {}, () -> false);
  }

  /** Begins a {@link #handling} transaction with a {@link #query}, in a single round trip. */
  <T> List<T> begin(Connection connection, Row<T> row, String sql, @Nullable Object... arguments)
      throws SQLException {
    String begin = HANDLING.formatted(handlerTimeout.toMillis());
    return query(connection, row, begin + "; " + sql, arguments);
  }

  /** Call this method right before running a handler, because its statements may take minutes. */
  void allowSlowStatements(Connection connection) throws SQLException {
    setNetworkTimeout(connection, handlerTimeout);
  }

  /** Does nothing for a framework's connection, whose old timeout wouldn't be restored later. */
  private void setNetworkTimeout(Connection connection, Duration timeout) throws SQLException {
    if (ownsConnections()) {
      connection.setNetworkTimeout(Runnable::run, (int) timeout.toMillis());
    }
  }

  /**
   * Ends a {@link #handling} transaction. A framework makes the commit itself.
   *
   * @param isDurable whether the commit waits for the disk. Otherwise, the transaction may be lost
   *     if the server crashes, unless {@link ServiceRow#durableState} was called after the commit
   */
  void handled(Connection connection, boolean isDurable) throws SQLException {
    setNetworkTimeout(connection, NETWORK_TIMEOUT);
    try {
      update(
          connection,
          HANDLED
              + (isDurable ? "on; " : "off; ")
              + (ownsConnections() ? "COMMIT" : AWAIT_FRAMEWORK));
    } catch (SQLException e) {
      if (NO_SUCH_CURSOR.equals(e.getSQLState())) {
        throw new IllegalStateException("a message handler ended its own transaction", e);
      }
      throw e;
    }
  }

  /** Returns the rows of the only statement in {@code sql} that has any. */
  static <T> List<T> query(
      Connection connection, Row<T> row, String sql, @Nullable Object... arguments)
      throws SQLException {
    try (PreparedStatement statement = prepared(connection, sql, arguments)) {
      boolean hasRows = statement.execute();
      while (!hasRows && statement.getUpdateCount() >= 0) {
        hasRows = statement.getMoreResults();
      }
      List<T> result = new ArrayList<>();
      for (ResultSet rows = statement.getResultSet(); rows.next(); ) {
        result.add(row.of(rows));
      }
      return result;
    }
  }

  static int update(Connection connection, String sql, @Nullable Object... arguments)
      throws SQLException {
    try (PreparedStatement statement = prepared(connection, sql, arguments)) {
      return statement.executeUpdate();
    }
  }

  /** Replaces the characters that this database can't store. */
  String storable(Connection connection, String text) throws SQLException {
    StringBuilder stored = new StringBuilder();
    for (int character : text.codePoints().toArray()) {
      stored.appendCodePoint(canStore(connection, character) ? character : '?');
    }
    return stored.toString();
  }

  private boolean canStore(Connection connection, int character) throws SQLException {
    if (character <= MAX_ASCII) {
      return character != 0;
    }
    Boolean known = storable.get(character);
    if (known == null) {
      known = accepts(connection, Character.toString(character));
      storable.put(character, known);
    }
    return known;
  }

  /** Uses a savepoint, because an error would end the transaction. */
  private static boolean accepts(Connection connection, String text) throws SQLException {
    Savepoint before = connection.setSavepoint();
    try {
      query(connection, row -> true, "SELECT ?::text", text);
      connection.releaseSavepoint(before);
      return true;
    } catch (SQLException e) {
      if (("" + e.getSQLState()).startsWith(INVALID_DATA)) {
        connection.rollback(before);
        return false;
      }
      throw e;
    }
  }

  static Array texts(Connection connection, List<String> values) throws SQLException {
    return connection.createArrayOf("text", values.toArray());
  }

  static Array numbers(Connection connection, List<? extends Number> values) throws SQLException {
    return connection.createArrayOf("bigint", values.toArray());
  }

  private static PreparedStatement prepared(
      Connection connection, String sql, @Nullable Object... arguments) throws SQLException {
    PreparedStatement statement = connection.prepareStatement(sql);
    for (int i = 0; i < arguments.length; i++) {
      statement.setObject(i + 1, arguments[i]);
    }
    return statement;
  }
}
