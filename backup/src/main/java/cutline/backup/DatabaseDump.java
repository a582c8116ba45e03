package cutline.backup;

import cutline.backup.BackupException.Kind;
import cutline.services.ServicePart;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * Dumps a service's database. Create this before taking the snapshot, because it locks the
 * database's tables.
 */
record DatabaseDump(Services.Database database, TableLocks locks) implements AutoCloseable {

  private static final long POLL_MILLIS = 100;
  private static final int MAX_ATTEMPTS = 3;
  private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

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
      String snapshot = locks.use("" + part.exported());
      // Read these first, because the connection may be lost during a long dump.
      Map<String, List<String>> roles = DumpedRoles.read(locks.connection());
      dump(snapshot, backup.file(file), Catalog.read(locks.connection()));
      return Manifest.service(part, file, backup.digest(file), roles);
    } catch (SQLException | BackupException e) {
      String gaveWay = locks.watch().reason();
      throw gaveWay == null ? e : new BackupException(Kind.INCOMPLETE, gaveWay, e);
    }
  }

  /**
   * Compares the catalog twice, because the locks protect only tables, and their connection may be
   * lost. Most changes are harmless once {@code pg_dump} has read the schema. It writes nothing
   * before that.
   */
  private void dump(String snapshot, Path file, Catalog atCut) throws Exception {
    CountDownLatch ended = new CountDownLatch(1);
    FutureTask<Catalog> afterSchema =
        new FutureTask<>(() -> {
          while (file.toFile().length() == 0 && !ended.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {}
          return currentCatalog();
        });
    Thread.ofPlatform().daemon().start(afterSchema);
    try {
      new PostgresTool(database)
          .run(
              "pg_dump",
              "--dbname=tcp_user_timeout=60000 " + PostgresTool.TIMEOUTS,
              "--format=custom",
              "--snapshot=" + snapshot,
              "--lock-wait-timeout=5000",
              "--file=" + file);
    } finally {
      ended.countDown();
    }
    Catalog atEnd = currentCatalog();
    try {
      atCut.requireUnchanged(afterSchema.get(), false);
    } catch (ExecutionException e) { // pg_dump may have taken the last free connection.
      atCut.requireUnchanged(atEnd, false);
    }
    atCut.requireUnchanged(atEnd, true);
  }

  /** Tries several times, because one refused connection must not cost a dump that took hours. */
  private Catalog currentCatalog() throws Exception {
    for (int attempt = 1; ; attempt++) {
      try {
        return Catalog.read(database);
      } catch (SQLException e) {
        if (attempt == MAX_ATTEMPTS) {
          throw e;
        }
        Thread.sleep(RETRY_DELAY);
      }
    }
  }

  @Override
  public void close() {
    locks.close();
    locks.watch().close();
  }
}
