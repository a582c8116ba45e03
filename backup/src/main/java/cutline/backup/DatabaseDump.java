package cutline.backup;

import cutline.backup.BackupException.Kind;
import cutline.services.ServicePart;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;

/**
 * Dumps a service's database. Create this before taking the snapshot, because it locks the
 * database's tables.
 */
record DatabaseDump(Services.Database database, TableLocks locks) implements AutoCloseable {

  /** A busy pooler may use the same session a few times by chance. */
  private static final int PROBES = 5;

  static DatabaseDump prepare(String service, Services.Database database) throws BackupException {
    try {
      if (sharesSessions(database)) {
        throw new BackupException(
            Kind.CONFIGURATION,
            "the URL of %s leads to a connection pooler, which would pass pg_dump's settings on to"
                    .formatted(service)
                + " other programs: connect to PostgreSQL directly");
      }
      return new DatabaseDump(database, TableLocks.take(database));
    } catch (SQLException e) {
      throw Services.databaseFailed(service, e);
    }
  }

  /** Returns whether connections lack sessions of their own, as in PgBouncer's transaction mode. */
  private static boolean sharesSessions(Services.Database database) throws SQLException {
    try (Connection one = database.connect();
        Connection other = database.connect()) {
      int session = session(one);
      for (int i = 0; i < PROBES; i++) {
        if (session(one) != session || session(other) == session) {
          return true;
        }
      }
      return false;
    }
  }

  private static int session(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("SELECT pg_backend_pid()")) {
      row.next();
      return row.getInt(1);
    }
  }

  /** Saves the state that the service has pinned. */
  Manifest.Service save(ServicePart part, Backup backup) throws Exception {
    String file = part.service() + ".dump";
    try (locks) { // Don't keep the locks until the other databases have been dumped, too.
      locks.use("" + part.exported());
      // Read the roles first, because the connection may be lost during a long dump.
      Map<String, List<String>> roles = DumpedRoles.read(locks.connection());
      new PostgresTool(database)
          .run(
              "pg_dump",
              "--format=custom",
              "--snapshot=" + part.exported(),
              "--lock-wait-timeout=5000",
              "--file=" + backup.file(file));
      return Manifest.service(part, file, backup.digest(file), roles);
    } catch (SQLException | BackupException e) {
      String gaveWay = locks.watch().reason();
      throw gaveWay == null ? e : new BackupException(Kind.INCOMPLETE, gaveWay, e);
    }
  }

  @Override
  public void close() {
    locks.close();
    locks.watch().close();
  }
}
