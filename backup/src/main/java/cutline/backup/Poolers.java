package cutline.backup;

import cutline.backup.BackupException.Kind;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** Dumps and restores change the settings of their sessions, so they must not share them. */
final class Poolers {

  /** A busy pooler may use the same session a few times by chance. */
  private static final int PROBES = 5;

  private Poolers() {}

  /** Throws if connections share sessions, as in PgBouncer's transaction mode. */
  static void refuse(String service, Services.Database database)
      throws SQLException, BackupException {
    try (Connection one = database.connect();
        Connection other = database.connect()) {
      int session = session(one);
      for (int i = 0; i < PROBES; i++) {
        if (session(one) != session || session(other) == session) {
          throw new BackupException(
              Kind.CONFIGURATION,
              "the URL of %s leads to a connection pooler, which would pass a dump's settings on to"
                      .formatted(service)
                  + " other programs: connect to PostgreSQL directly");
        }
      }
    }
  }

  private static int session(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("SELECT pg_backend_pid()")) {
      row.next();
      return row.getInt(1);
    }
  }
}
