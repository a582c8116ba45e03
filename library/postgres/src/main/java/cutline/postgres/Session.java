package cutline.postgres;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransientException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;

/**
 * One connection to a server. The driver runs on a thread of its own, because nothing reliably ends
 * a call that is connecting or writing to an unresponsive server. The caller just stops waiting for
 * it.
 */
final class Session implements AutoCloseable {

  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().name("postgresql").daemon().factory());
  private final CompletableFuture<Connection> connection = new CompletableFuture<>();
  private final AtomicBoolean isHeartbeatDue = new AtomicBoolean();
  private final BooleanSupplier givesUp;
  private final ServerWarnings warnings;

  /**
   * Creates a session that isn't connected yet.
   *
   * @param givesUp is asked once a second during each wait, and ends the wait by returning {@code
   *     true}
   */
  Session(BooleanSupplier givesUp, ServerWarnings warnings) {
    this.givesUp = givesUp;
    this.warnings = warnings;
  }

  void connect(DataSource source, Duration timeout) throws SQLException {
    await(
        timeout,
        () -> {
          Connection made = borrow(source);
          connection.complete(made);
          made.setAutoCommit(true);
          made.setNetworkTimeout(Runnable::run, 0);
          return made;
        });
    // We send several statements as one transaction, with arrays as parameters. With these
    // settings, the driver splits the transaction, or fails with an error that names no cause.
    refuse("preferQueryMode=simple", "getPreferQueryMode", "SIMPLE");
    refuse("prepareThreshold=-1", "getPrepareThreshold", "-1");
  }

  private void refuse(String setting, String getter, String value) throws SQLException {
    if (askDriver(getter).map(String::valueOf).equals(Optional.of(value))) {
      throw new SQLException(
          "the driver's setting %s isn't supported; remove it from the URL or the data source"
              .formatted(setting));
    }
  }

  /**
   * Gets a connection. Some pools fail without a SQLSTATE if they have none to lend, so such an
   * error counts as transient.
   */
  private static Connection borrow(DataSource source) throws SQLException {
    try {
      return source.getConnection();
    } catch (SQLException e) {
      throw e.getSQLState() == null ? new SQLTransientException(e.getMessage(), e) : e;
    }
  }

  String url() throws SQLException {
    return String.valueOf(connection.join().getMetaData().getURL());
  }

  /**
   * Calls a getter of the driver's {@code PGConnection}. The result is empty with another driver,
   * or with a pool that hides the driver.
   */
  Optional<Object> askDriver(String getter) {
    try {
      Class<?> driver = Class.forName("org.postgresql.PGConnection");
      return Optional.of(driver.getMethod(getter).invoke(connection.join().unwrap(driver)));
    } catch (ReflectiveOperationException | SQLException e) {
      return Optional.empty();
    }
  }

  /** Sends all statements in one round trip, and returns the rows of the first query. */
  List<Object[]> execute(Sql sql, Duration timeout) throws SQLException {
    return await(
        timeout,
        () -> {
          try (PreparedStatement statement = connection.join().prepareStatement(sql.text())) {
            for (int i = 0; i < sql.parameters().size(); i++) {
              statement.setObject(i + 1, sql.parameters().get(i));
              if (isHeartbeatDue.get()) {
                // Encoding a huge commit can keep this thread busy for seconds. If the heartbeat
                // waited in the queue for that long, a standby would replace this process.
                sendHeartbeat();
              }
            }
            boolean hasRows = statement.execute();
            warnings.check(statement.getWarnings());
            while (!hasRows && statement.getUpdateCount() >= 0) {
              hasRows = statement.getMoreResults();
            }
            return hasRows ? rows(statement.getResultSet()) : List.of();
          }
        });
  }

  /**
   * Ends a transaction that an error has interrupted, if any. Returns whether the session works.
   */
  boolean rollBack(Duration timeout) {
    try {
      return await(
          timeout,
          () -> {
            try (Statement statement = connection.join().createStatement()) {
              statement.execute("ROLLBACK");
              return true;
            }
          });
    } catch (SQLException e) {
      // The session is broken. The caller handles the original error, and opens a new session.
      return false;
    }
  }

  /**
   * Shows standbys that this process is alive, by sending an empty query in the background. Does
   * nothing if the previous heartbeat is still pending.
   */
  void heartbeat() {
    if (connection.isDone() && isHeartbeatDue.compareAndSet(false, true)) {
      try {
        thread.execute(this::sendHeartbeat);
      } catch (RejectedExecutionException e) {
        // The session has been closed, so it needs no heartbeat.
      }
    }
  }

  private void sendHeartbeat() {
    try {
      var _ = connection.join().isValid(0);
    } catch (SQLException e) {
      // If the connection is broken, the next statement fails, too, and reports the outage.
    } finally {
      isHeartbeatDue.set(false);
    }
  }

  private static List<Object[]> rows(ResultSet result) throws SQLException {
    List<Object[]> rows = new ArrayList<>();
    int columns = result.getMetaData().getColumnCount();
    while (result.next()) {
      Object[] row = new Object[columns];
      for (int i = 0; i < columns; i++) {
        row[i] = result.getObject(i + 1);
      }
      rows.add(row);
    }
    return rows;
  }

  /**
   * Runs work on the driver's thread, and waits for it. After a timeout, the work may still be
   * running.
   */
  private <T> T await(Duration timeout, Callable<T> work) throws SQLException {
    Future<T> result = thread.submit(work);
    for (long seconds = 1; ; seconds++) {
      try {
        return result.get(1, TimeUnit.SECONDS);
      } catch (TimeoutException e) {
        if (seconds >= timeout.toSeconds() || givesUp.getAsBoolean()) {
          throw new SQLTimeoutException(
              "the server or its synchronous replica hasn't answered for %d s".formatted(seconds));
        }
      } catch (ExecutionException e) {
        if (e.getCause() instanceof Error error) {
          throw error; // The heap may be too small for this commit, which is no fault of the store.
        }
        throw e.getCause() instanceof SQLException failure
            ? failure
            : new SQLException(e.getCause());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new SQLException("the wait was interrupted", e);
      }
    }
  }

  /** Ends the connection in the background, even one that the driver makes later. */
  @Override
  public void close() {
    var _ =
        connection.thenAcceptAsync(Session::end, task -> Thread.ofPlatform().daemon().start(task));
    thread.shutdownNow();
  }

  /**
   * Ends the physical connection. If we only closed it, a pool would keep it open, along with our
   * lock and our settings.
   */
  private static void end(Connection connection) {
    try (connection) {
      connection.abort(Runnable::run);
    } catch (SQLException e) {
      // A pool may complain when we close a connection that we have just aborted.
    }
  }
}
