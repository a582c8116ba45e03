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
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement()) {
      // If the log has just been switched, the position is the start of an unfinished segment.
      String segment = text(statement, "SELECT pg_walfile_name(pg_switch_wal() - 1)");
      String archived = lastArchived(statement, part.timeline());
      long archivedAt = System.nanoTime();
      while (archived.compareTo(segment) < 0) {
        if (System.nanoTime() - archivedAt > ARCHIVE_TIMEOUT.toNanos()) {
          throw new BackupException(
              Kind.INCOMPLETE,
              "the server has archived none of its log for a minute: check archive_command");
        }
        Thread.sleep(POLL_INTERVAL);
        String before = archived;
        archived = lastArchived(statement, part.timeline());
        archivedAt = archived.equals(before) ? archivedAt : System.nanoTime();
      }
    }
  }

  /** Checks the timeline each time, because a pooler may send each query to another server. */
  private static String lastArchived(Statement statement, int timeline)
      throws SQLException, BackupException {
    String sql =
        "SELECT concat(left(pg_walfile_name(pg_current_wal_lsn()), 8), last_archived_wal) FROM pg_stat_archiver";
    String both = text(statement, sql);
    if (Integer.parseInt(both.substring(0, 8), 16) != timeline) {
      throw new BackupException(
          Kind.INCOMPLETE, "another server has taken over, so the pinned position may be lost");
    }
    return both.substring(8);
  }

  private static String text(Statement statement, String sql) throws SQLException {
    try (ResultSet row = statement.executeQuery(sql)) {
      row.next();
      return row.getString(1);
    }
  }
}
