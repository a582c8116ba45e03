package cutline.postgres;

import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.sql.SQLWarning;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Judges a server's warnings. If its wait for the standby server is canceled, a commit succeeds
 * with only a warning, and must be repeated. Any other warning is only logged.
 */
final class ServerWarnings {

  private static final String REPLICATION = "SyncRepWaitForLSN";

  private final Consumer<String> report;

  /** The routines whose warnings have been logged. A warning may come with every commit. */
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

  /** The text depends on the server's language, but the name of its routine doesn't. */
  private static String routine(SQLWarning warning) {
    try {
      Object details = warning.getClass().getMethod("getServerErrorMessage").invoke(warning);
      return details.getClass().getMethod("getRoutine").invoke(details) instanceof String name
          ? name
          : REPLICATION;
    } catch (ReflectiveOperationException e) {
      return REPLICATION; // With another driver, assume the worst.
    }
  }
}
