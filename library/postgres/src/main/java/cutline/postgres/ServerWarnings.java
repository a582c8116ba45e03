package cutline.postgres;

import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.sql.SQLWarning;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Handles the server's warnings. If a commit's wait for the synchronous replica is canceled,
 * PostgreSQL reports success with only a warning, although a failover could still lose the commit.
 * So that warning becomes a transient error, and the commit is repeated. Any other warning is only
 * logged.
 */
final class ServerWarnings {

  /** The server's routine that waits for the synchronous replica. */
  private static final String REPLICATION = "SyncRepWaitForLSN";

  private final Consumer<String> report;

  /**
   * The routines whose warnings have been logged. Each is logged only once, because it may warn at
   * every commit.
   */
  private final Set<String> logged = new HashSet<>();

  ServerWarnings(Consumer<String> report) {
    this.report = report;
  }

  synchronized void check(@Nullable SQLWarning first) throws SQLException {
    for (SQLWarning warning = first; warning != null; warning = warning.getNextWarning()) {
      String routine = routine(warning);
      if (routine.equals(REPLICATION)) {
        throw new SQLTransientException(warning.getMessage(), warning);
      } else if (logged.add(routine)) {
        report.accept("the database warns: " + SqlErrors.reason(warning));
      }
    }
  }

  /**
   * Returns the name of the server's routine that raised the warning. Unlike the text, that name
   * doesn't depend on the server's language.
   */
  private static String routine(SQLWarning warning) {
    try {
      Object details = warning.getClass().getMethod("getServerErrorMessage").invoke(warning);
      return details.getClass().getMethod("getRoutine").invoke(details) instanceof String name
          ? name
          : REPLICATION;
    } catch (ReflectiveOperationException e) {
      // Another driver doesn't tell us the routine. Assume the worst, so the commit is repeated.
      return REPLICATION;
    }
  }
}
