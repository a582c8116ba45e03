package cutline.services;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The database connection that a message handler gets. It refuses statements that would end the
 * transaction. {@link Database#handling} detects those that bypass this connection.
 */
final class HandlerConnection implements AutoCloseable {

  // These three match what SqlText.beginnings returns.
  private static final Pattern ENDS =
      pattern("(COMMIT|END|ABORT|PREPARE TRANSACTION|ROLLBACK(?! ((WORK|TRANSACTION) )?TO))( .*)?");
  private static final Pattern SETS_SESSION =
      pattern("(SET(?! (LOCAL|CONSTRAINTS|TRANSACTION)( |$))|RESET|DISCARD)( .*)?");
  private static final Pattern CLOSES_ALL = pattern("CLOSE ALL");

  /** A single statement of these kinds can't commit or undo what other messages have done. */
  private static final Pattern PLAIN =
      pattern("\\s*+(SELECT|INSERT|UPDATE|DELETE|MERGE|WITH)\\b[^;]*+[;\\s]*+");

  /** The SQLSTATE of a refused commit. The transaction is over, so nothing refuses the next one. */
  private static final String REFUSED_COMMIT = "2D000";

  private static final String CONNECTION_FAILURE = "08006";
  private static final String LOST = "the message's transaction has lost its connection";
  private static final String MUST_NOT_END = "a message handler must not end its own transaction";

  private final Connection connection;
  private final Connection session;
  private final boolean isBatch;

  /** Held while a statement runs, so that {@link #close} waits for the end of the statement. */
  private final ReadWriteLock running = new ReentrantReadWriteLock();

  private boolean isClosed;

  /** Why the transaction must not commit, even if the handler has caught the exception. */
  private volatile @Nullable String reason;

  HandlerConnection(Connection connection, boolean isBatch) throws SQLException {
    this.connection = connection;
    session = DriverConnection.of(connection);
    this.isBatch = isBatch;
  }

  private static Pattern pattern(String regex) {
    return Pattern.compile(regex, Pattern.CASE_INSENSITIVE | Pattern.DOTALL);
  }

  /**
   * Refuses all later statements. Otherwise, a thread that the handler has started could still
   * change the database after the handler's transaction was rolled back.
   */
  @Override
  public void close() throws SQLException {
    running.writeLock().lock();
    try {
      isClosed = true;
      if (reason != null) {
        throw new IllegalStateException(reason);
      }
      requireSameSession();
    } finally {
      running.writeLock().unlock();
    }
  }

  /**
   * Some drivers reconnect by themselves, which would let a handler continue without its
   * transaction.
   */
  private void requireSameSession() throws SQLException {
    if (session.isClosed() && !connection.isClosed()) {
      throw new SQLException(LOST, CONNECTION_FAILURE);
    }
  }

  /**
   * Reports a lost connection even if the handler hides it. For example, Hibernate's {@code find}
   * then returns {@code null}, and the handler's own exception would look permanent.
   */
  void call(MessageHandler handler, String sender, Message message) throws Exception {
    try {
      handler.handle(connection(), sender, message);
    } catch (Exception e) {
      boolean isHidden = reason == null && session.isClosed() && Errors.state(e).isEmpty();
      throw isHidden ? new SQLException(LOST, CONNECTION_FAILURE, e) : e;
    }
  }

  Connection connection() {
    return (Connection) proxy(Connection.class, connection, null);
  }

  @SuppressWarnings("ReferenceEquality")
  private Object proxy(Class<?> type, Object target, @Nullable Object parent) {
    return Proxy.newProxyInstance(
        HandlerConnection.class.getClassLoader(),
        new Class<?>[] {type},
        (self, method, arguments) -> {
          String name = method.getName();
          if (name.equals("getConnection") || name.equals("getStatement")) {
            return method.getReturnType().isInstance(parent) ? parent : null;
          } else if (name.equals("equals")) {
            return self == arguments[0];
          } else if (parent == null && name.equals("close")) {
            return null;
          } else if (name.equals("cancel")) { // Must not wait for the statement that it cancels.
            return method.invoke(target);
          }
          check(parent == null, name, arguments);
          running.readLock().lock();
          try {
            if (isClosed && !name.equals("close")) {
              throw new IllegalStateException(
                  "the message handler has ended, so its connection can no longer be used");
            } else if (name.startsWith("execute")) {
              requireSameSession();
            }
            Object result = method.invoke(target, arguments);
            Class<?> returned = method.getReturnType();
            return result != null && leadsToConnection(returned)
                ? proxy(returned, result, self)
                : result;
          } catch (InvocationTargetException e) {
            if (Errors.state(e.getCause()).equals(REFUSED_COMMIT)) {
              reason = MUST_NOT_END;
            }
            throw e.getCause();
          } finally {
            running.readLock().unlock();
          }
        });
  }

  private static boolean leadsToConnection(Class<?> type) {
    return Statement.class.isAssignableFrom(type)
        || type == ResultSet.class
        || type == DatabaseMetaData.class;
  }

  private void check(boolean isConnection, String method, Object @Nullable [] arguments) {
    boolean hasSql =
        method.startsWith("execute") || method.startsWith("prepare") || method.equals("addBatch");
    String sql = hasSql && arguments != null ? "" + arguments[0] : "";
    boolean isPlain = sql.isEmpty() || PLAIN.matcher(sql).matches(); // Much faster than SqlText.
    List<String> statements = isPlain ? List.of() : SqlText.beginnings(sql);
    if (ends(method, arguments) || anyMatches(statements, ENDS)) {
      reason = MUST_NOT_END;
    } else if (isBatch && (!isPlain || method.equals("setSavepoint") || method.equals("unwrap"))) {
      reason =
          "a batch allows only single statements that start with SELECT, INSERT, UPDATE, DELETE,"
              + " MERGE or WITH, and no savepoints or unwrap(). This message will be handled again";
    }
    if (reason != null && !method.equals("close")) {
      throw new IllegalStateException(reason);
    } else if (anyMatches(statements, CLOSES_ALL)) {
      throw new IllegalStateException(
          "a message handler must close its cursors by name: CLOSE ALL would close Cutline's, too");
    } else if (isConnection
        && method.startsWith("set")
        && !method.matches("setAutoCommit|setSavepoint")) {
      throw new IllegalStateException(
          "a message handler must not call %s, because other messages use the same connection: configure the pool instead"
              .formatted(method));
    } else if (anyMatches(statements, SETS_SESSION)) {
      throw new IllegalStateException(
          "a message handler must not run SET, RESET or DISCARD, because other messages use the same connection. To change a setting, use SET LOCAL");
    }
  }

  private static boolean anyMatches(List<String> statements, Pattern pattern) {
    for (String each : statements) {
      if (pattern.matcher(each).matches()) {
        return true;
      }
    }
    return false;
  }

  private static boolean ends(String method, Object @Nullable [] arguments) {
    return switch (method) {
      case "commit", "abort" -> true;
      case "rollback" -> arguments == null; // Rolling back to a savepoint is allowed.
      case "setAutoCommit" -> arguments != null && arguments[0].equals(true);
      default -> false;
    };
  }
}
