package cutline.services;

import java.lang.reflect.InvocationTargetException;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * Detects a {@code COPY} that a handler has neither finished nor canceled. PostgreSQL's driver
 * would make every later call on that connection wait for it, even a rollback, and without any
 * timeout.
 */
final class OpenCopy {

  /** The SQLSTATE with which the driver gives up waiting. */
  private static final String INTERRUPTED = "55000";

  private OpenCopy() {}

  /**
   * Aborts the connection and throws if a {@code COPY} is open. The driver has no method that
   * tells. But {@code getNotifications} first waits for the {@code COPY}, which fails at once on an
   * interrupted thread. In a transaction, it doesn't use the network.
   */
  static void refuse(Connection connection) throws SQLException {
    Object driver = connection.unwrap(Connection.class);
    boolean wasInterrupted = Thread.interrupted();
    Thread.currentThread().interrupt();
    try { // The application brings its own driver.
      driver.getClass().getMethod("getNotifications").invoke(driver);
    } catch (ReflectiveOperationException e) {
      if (e instanceof InvocationTargetException && Errors.state(e).equals(INTERRUPTED)) {
        connection.abort(Runnable::run);
        throw new IllegalStateException("a message handler must finish or cancel its COPY");
      }
    } finally {
      Thread.interrupted();
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
