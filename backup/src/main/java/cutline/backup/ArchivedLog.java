package cutline.backup;

import cutline.backup.BackupException.Kind;
import cutline.services.ServicePart;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;

/**
 * Waits until PostgreSQL has archived its log up to a pinned position. Without this part of the
 * log, the database can't be recovered to that position.
 */
final class ArchivedLog {

  private static final Duration ARCHIVE_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private ArchivedLog() {}

  static void await(Services.Database database, ServicePart part)
      throws SQLException, InterruptedException, BackupException {
    long until = System.nanoTime() + ARCHIVE_TIMEOUT.toNanos();
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement()) {
      // If the log has just been switched, the position is the start of an unfinished segment.
      String segment = text(statement, "SELECT pg_walfile_name(pg_switch_wal() - 1)");
      if (Integer.parseInt(segment.substring(0, 8), 16) != part.timeline()) {
        throw new BackupException(
            Kind.INCOMPLETE, "another server has taken over, so the pinned position may be lost");
      }
      while (text(statement, "SELECT coalesce(last_archived_wal, '') FROM pg_stat_archiver")
              .compareTo(segment)
          < 0) {
        if (System.nanoTime() - until > 0) {
          throw new BackupException(
              Kind.INCOMPLETE, "the database's log was not archived: check archive_command");
        }
        Thread.sleep(POLL_INTERVAL);
      }
    }
  }

  private static String text(Statement statement, String sql) throws SQLException {
    try (ResultSet row = statement.executeQuery(sql)) {
      row.next();
      return row.getString(1);
    }
  }
}
