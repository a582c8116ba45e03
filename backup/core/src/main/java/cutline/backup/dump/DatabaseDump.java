package cutline.backup.dump;

import cutline.backup.model.BackupException;
import cutline.backup.model.Database;
import cutline.backup.model.Manifest;
import cutline.backup.postgres.PostgresTool;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.Sql;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** Dumps a database. Create this before the cut, because it locks the database's tables. */
public record DatabaseDump(Database database, TableLocks locks) implements AutoCloseable {

  private static final long POLL_MILLIS = 100;
  private static final int MAX_ATTEMPTS = 3;
  private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

  private static final String OWNERS =
      """
      SELECT rolname FROM pg_roles r, pg_database d WHERE datname = current_database() AND (r.oid = datdba
        OR r.oid IN (SELECT refobjid FROM pg_shdepend WHERE dbid = d.oid AND deptype = 'o')
        OR r.oid IN (SELECT relowner FROM %s)) ORDER BY 1
      """
          .formatted(Sql.RELATIONS);

  private static final String TABLESPACES =
      """
      SELECT spcname FROM pg_tablespace WHERE spcname !~ '^pg_' AND oid IN (SELECT reltablespace FROM pg_class
        UNION SELECT dattablespace FROM pg_database WHERE datname = current_database()) ORDER BY 1
      """;

  public static DatabaseDump prepare(Database database) throws BackupException {
    return new DatabaseDump(database, TableLocks.take(database));
  }

  /** Saves the snapshot that {@link TableLocks#use} has returned, and releases the locks. */
  public Manifest.Dump save(String snapshot, Path file)
      throws BackupException, InterruptedException {
    try (locks) {
      // Read these first, because the connection may be lost during a long dump.
      Session session = locks.session();
      Manifest.Dump needs =
          new Manifest.Dump(
              DumpedRoles.read(session),
              session.texts(OWNERS),
              session.texts("SELECT extname FROM pg_extension ORDER BY 1"),
              session.texts(TABLESPACES));
      dump(new PostgresTool(database, session.version()), snapshot, file, Catalog.read(session));
      return needs;
    }
  }

  /**
   * Compares the catalog twice, because the locks protect only tables, and their connection may be
   * lost. Most changes are harmless once {@code pg_dump} has read the schema. It writes nothing
   * before that.
   */
  private void dump(PostgresTool tool, String snapshot, Path file, Catalog atCut)
      throws BackupException, InterruptedException {
    CountDownLatch ended = new CountDownLatch(1);
    FutureTask<Catalog> afterSchema =
        new FutureTask<>(() -> {
          while (file.toFile().length() == 0 && !ended.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {}
          return currentCatalog();
        });
    Thread.ofPlatform().daemon().start(afterSchema);
    try {
      tool.run(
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
  private Catalog currentCatalog() throws BackupException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try (Session session = Session.open(database)) {
        return Catalog.read(session);
      } catch (BackupException e) {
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
