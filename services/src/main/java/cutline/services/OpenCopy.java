package cutline.services;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Detects a {@code COPY} that a handler has neither finished nor canceled. PostgreSQL's driver
 * would make every later call on that connection wait for it, even a rollback, and without any
 * timeout.
 *
 * <p>There is no way to ask the driver. But its {@code getNotifications} first waits for the {@code
 * COPY}, and that wait fails at once on an interrupted thread. In a transaction, the method doesn't
 * use the network.
 */
final class OpenCopy {

  /** The SQLSTATE with which the driver gives up waiting. */
  private static final String INTERRUPTED = "55000";

  /** {@code null} if the application uses another driver. */
  private static final @Nullable Method GET_NOTIFICATIONS = findMethod();

  private OpenCopy() {}

  private static @Nullable Method findMethod() {
    try {
      return Class.forName("org.postgresql.PGConnection").getMethod("getNotifications");
    } catch (ReflectiveOperationException e) {
      return null;
    }
  }

  /** Aborts the connection and throws if a {@code COPY} is open. */
  static void refuse(Connection connection) throws SQLException {
    if (GET_NOTIFICATIONS == null
        || connection.isClosed()
        || !connection.isWrapperFor(GET_NOTIFICATIONS.getDeclaringClass())) {
      return;
    }
    Object driver = connection.unwrap(GET_NOTIFICATIONS.getDeclaringClass());
    boolean wasInterrupted = Thread.interrupted();
    Thread.currentThread().interrupt();
    try {
      GET_NOTIFICATIONS.invoke(driver);
    } catch (ReflectiveOperationException e) {
      if (Errors.state(e).equals(INTERRUPTED)) {
        connection.abort(Runnable::run);
        throw new IllegalStateException("a message handler must finish its COPY before it returns");
      }
    } finally {
      Thread.interrupted();
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
