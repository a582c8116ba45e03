package cutline.services;

import java.sql.BatchUpdateException;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Classifies and describes errors, which handlers, pools and frameworks may have wrapped. */
final class Errors {

  private static final int MAX_CAUSES = 20;

  /** An error's message may quote a whole payload. */
  private static final int MAX_LENGTH = 4_000;

  static final String LOCK_TIMEOUT = "55P03";
  static final String CANCELED = "57014";
  static final String ALREADY_ABORTED = "25P02";

  /** SQLSTATEs of errors that may be temporary, such as lost connections and lock timeouts. */
  static final String TEMPORARY = "(08|40|53|57|58)...|55P03|25P03|25P04";

  /** SQLSTATEs of conflicts with other transactions. */
  static final String CONFLICT = "40...|" + LOCK_TIMEOUT;

  /** SQLSTATEs for errors that a handler, a pool or a framework declares to be temporary. */
  private static final Map<String, String> IMPLIED_STATES =
      Map.of(
          "java.sql.SQLTransientException",
          "08000",
          "java.sql.SQLRecoverableException",
          "08000",
          "jakarta.persistence.OptimisticLockException",
          "40001",
          "org.hibernate.StaleStateException",
          "40001",
          "org.jooq.exception.DataChangedException",
          "40001",
          "org.springframework.dao.TransientDataAccessException",
          "40001",
          "org.springframework.jdbc.CannotGetJdbcConnectionException",
          "08000");

  private Errors() {}

  /** Describes an error and its cause, even if the error's own methods throw. */
  static String text(@Nullable Throwable why) {
    try {
      Throwable cause = why;
      for (int i = 0; i < MAX_CAUSES && cause != null && cause.getCause() != null; i++) {
        cause = cause.getCause();
      }
      String text = shorten(why);
      return text.contains(shorten(cause)) ? text : text + ", caused by " + shorten(cause);
    } catch (RuntimeException | Error e) {
      return "" + (why == null ? null : why.getClass());
    }
  }

  private static String shorten(@Nullable Throwable error) {
    String text = "" + error;
    return text.length() > MAX_LENGTH ? text.substring(0, MAX_LENGTH) + "..." : text;
  }

  /** A handler's own query timeout may end its wait for a lock before the lock timeout does. */
  static boolean mayHaveWaitedForLock(Throwable failure) {
    return state(failure).matches(LOCK_TIMEOUT + "|" + CANCELED);
  }

  /** Returns the SQLSTATE that decides how to treat a failure; an empty string if there is none. */
  static String state(@Nullable Throwable failure) {
    Throwable cause = failure;
    String implied = "";
    for (int i = 0; i < MAX_CAUSES && cause != null; i++) { // Causes may form a cycle.
      for (Class<?> type = cause.getClass(); type != null; type = type.getSuperclass()) {
        implied = IMPLIED_STATES.getOrDefault(type.getName(), implied);
      }
      if (cause.getClass() == SQLException.class
          && "Connection is closed".equals(cause.getMessage())) {
        return "08003"; // HikariCP reports no SQLSTATE once it has discarded a broken connection.
      }
      if (cause instanceof OutOfMemoryError
          && ("" + cause.getMessage()).contains("native thread")) {
        return "53000"; // Insufficient resources: the process has reached its limit of threads.
      }
      if (cause instanceof SQLException e && e.getSQLState() != null && !isWrapper(e)) {
        String state = isStalePlan(e) ? "40001" : e.getSQLState(); // Retry it like a conflict.
        return implied.isEmpty() || state.matches(TEMPORARY) ? state : implied;
      }
      cause = cause.getCause();
    }
    return implied;
  }

  /**
   * Throws if somebody has canceled a commit's wait for a synchronous standby. PostgreSQL only
   * warns about that, although a failover could still undo the commit.
   */
  static void requireReplicated(@Nullable SQLWarning warnings) throws SQLException {
    for (SQLWarning each = warnings; each != null; each = each.getNextWarning()) {
      if (routine(each).equals("SyncRepWaitForLSN")) {
        throw new SQLException("a synchronous standby has not confirmed the commit", "08007", each);
      }
    }
  }

  /** Returns whether an error says only that a JDBC batch or an earlier statement has failed. */
  private static boolean isWrapper(SQLException failure) {
    return failure.getCause() instanceof SQLException
        && (failure instanceof BatchUpdateException
            || ALREADY_ABORTED.equals(failure.getSQLState()));
  }

  /**
   * After a table has been altered, a prepared query may fail once on each connection in the pool.
   */
  private static boolean isStalePlan(SQLException failure) {
    return "0A000".equals(failure.getSQLState())
        && (text(failure).contains("cached plan")
            || routine(failure).equals("RevalidateCachedQuery"));
  }

  /**
   * Returns the server function that raised an error, or an empty string if the driver doesn't
   * report it. Unlike the message, its name is never translated.
   */
  private static String routine(SQLException failure) {
    try { // The application brings its own driver.
      Object details = failure.getClass().getMethod("getServerErrorMessage").invoke(failure);
      return details == null ? "" : "" + details.getClass().getMethod("getRoutine").invoke(details);
    } catch (ReflectiveOperationException e) {
      return "";
    }
  }
}
