package cutline.backup;

import cutline.backup.BackupException.Kind;
import cutline.services.ServicePart;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/**
 * Dumps a service's database. Create this before taking the snapshot, because it locks the
 * database's tables.
 */
record DatabaseDump(Services.Database database, TableLocks locks) implements AutoCloseable {

  static DatabaseDump prepare(String service, Services.Database database) throws BackupException {
    try {
      Poolers.refuse(service, database);
      return new DatabaseDump(database, TableLocks.take(database));
    } catch (SQLException e) {
      throw Services.databaseFailed(service, e);
    }
  }

  /** Saves the state that the service has pinned. */
  Manifest.Service save(ServicePart part, Backup backup) throws Exception {
    String file = part.service() + ".dump";
    try (locks) { // Don't keep the locks until the other databases have been dumped, too.
      locks.use("" + part.exported());
      // Read these first, because the connection may be lost during a long dump.
      Map<String, List<String>> roles = DumpedRoles.read(locks.connection());
      Catalog catalog = Catalog.read(locks.connection());
      new PostgresTool(database)
          .run(
              "pg_dump",
              "--dbname=tcp_user_timeout=60000 " + PostgresTool.TIMEOUTS,
              "--format=custom",
              "--snapshot=" + part.exported(),
              "--lock-wait-timeout=5000",
              "--file=" + backup.file(file));
      // The locks protect only tables, and their connection may have been lost.
      catalog.requireUnchanged(database);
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
