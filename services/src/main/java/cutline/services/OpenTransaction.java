package cutline.services;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;

/**
 * A transaction that is rolled back when it is closed, unless it has been committed. Closing it
 * also restores the connection's settings, because the connection may belong to a pool.
 */
record OpenTransaction(Connection connection, boolean autoCommit, int oldTimeout)
    implements AutoCloseable {

  /** Without this timeout, waiting for an unreachable database could take hours. */
  private static final Duration NETWORK_TIMEOUT = Duration.ofSeconds(30);

  static OpenTransaction begin(DataSource source) throws SQLException {
    Connection connection = source.getConnection();
    try {
      OpenTransaction begun =
          new OpenTransaction(
              connection, connection.getAutoCommit(), connection.getNetworkTimeout());
      connection.setNetworkTimeout(Runnable::run, (int) NETWORK_TIMEOUT.toMillis());
      connection.setAutoCommit(false);
      connection.commit(); // The pool may have begun a transaction to set up the connection.
      return begun;
    } catch (Throwable e) {
      connection.close();
      throw e;
    }
  }

  void commit() throws SQLException {
    connection.clearWarnings();
    connection.commit();
    Errors.requireReplicated(connection.getWarnings());
  }

  @Override
  public void close() {
    try (connection) {
      connection.setAutoCommit(false); // Otherwise, the rollback would fail.
      connection.rollback();
      connection.setAutoCommit(autoCommit);
      connection.setNetworkTimeout(Runnable::run, oldTimeout);
    } catch (SQLException e) {
      // The connection is lost, so PostgreSQL has already rolled back the transaction.
    }
  }
}
