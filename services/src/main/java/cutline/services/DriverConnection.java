package cutline.services;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** Reaches the connection of PostgreSQL's own driver, which pools and other drivers may wrap. */
final class DriverConnection {

  /** The SQLSTATE with which the driver gives up waiting. */
  private static final String INTERRUPTED = "55000";

  /** {@code null} if the application uses another driver. */
  private static final @Nullable Method GET_NOTIFICATIONS = findMethod();

  private DriverConnection() {}

  private static @Nullable Method findMethod() {
    try {
      return Class.forName("org.postgresql.PGConnection").getMethod("getNotifications");
    } catch (ReflectiveOperationException e) {
      return null;
    }
  }

  /**
   * Returns the driver's connection, or {@code connection} if it has none. After a failure, some
   * wrappers continue in a new session, but the driver's connection stays closed. Never run a
   * transaction's statements on it, because the pool may have lent it to someone else in the
   * meantime.
   */
  static Connection of(Connection connection) throws SQLException {
    if (GET_NOTIFICATIONS == null || connection.isClosed()) {
      return connection;
    }
    Class<?> driver = GET_NOTIFICATIONS.getDeclaringClass();
    // Tomcat's pool doesn't look inside the connection that it wraps, but its metadata leads there.
    Connection outer =
        connection.isWrapperFor(driver) ? connection : connection.getMetaData().getConnection();
    return outer.isWrapperFor(driver) && outer.unwrap(driver) instanceof Connection own
        ? own
        : connection;
  }

  /**
   * Aborts the connection and throws if a handler has neither finished nor canceled a {@code COPY}.
   * The driver would make every later call wait for it, even a rollback, and without any timeout.
   *
   * <p>There is no way to ask the driver. But its {@code getNotifications} first waits for the
   * {@code COPY}, and that wait fails at once on an interrupted thread. In a transaction, the
   * method doesn't use the network.
   */
  static void refuseOpenCopy(Connection connection) throws SQLException {
    Connection driver = of(connection);
    if (GET_NOTIFICATIONS == null || !GET_NOTIFICATIONS.getDeclaringClass().isInstance(driver)) {
      return;
    }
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
