package cutline.backup.dump;

import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import cutline.backup.model.Database;
import cutline.backup.model.DumpOptions;
import cutline.backup.model.Manifest;
import cutline.backup.postgres.DatabaseObject;
import cutline.backup.postgres.Inventory;
import cutline.backup.postgres.PostgresTool;
import cutline.backup.postgres.Row;
import cutline.backup.postgres.Scope;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.TextRules;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Dumps a database. Create this before the cut, because it locks the database's tables. */
public record DatabaseDump(Database database, DumpOptions options, TableLocks locks)
    implements AutoCloseable {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final int MAX_ATTEMPTS = 3;
  private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

  private static final String PROPERTIES =
      """
      SELECT shobj_description(oid, 'pg_database') AS comment, pg_database_size(oid) AS bytes,
        pg_get_userbyid(10) AS first_superuser
      FROM pg_database WHERE datname = current_database()
      """;

  public static DatabaseDump prepare(Database database, DumpOptions options)
      throws BackupException {
    return new DatabaseDump(database, options, TableLocks.take(database, options.exclude()));
  }

  /**
   * Saves the snapshot that {@link TableLocks#use} has returned, and releases the locks.
   *
   * @param leftOut receives the name of everything that is excluded
   */
  public Manifest.Dump save(String snapshot, Path path, Consumer<String> leftOut)
      throws BackupException, IOException, InterruptedException {
    try (locks) {
      // Read these first, because the connection may be lost during a long dump.
      Session session = locks.session();
      Inventory inventory = Inventory.read(session);
      Scope scope = new Scope(inventory, options.exclude());
      TextRules text = TextRules.read(session);
      Row properties = session.row(PROPERTIES);
      Map<String, List<String>> roles = DumpedRoles.needed(session, scope);
      List<DatabaseObject> excludedTables = readable(session, scope.excludedRelations());
      Catalog atCut = Catalog.read(session).without(scope.excludedKeys());

      DumpDirectory directory = new DumpDirectory(path);
      PgDump program = new PgDump(new PostgresTool(database, session.version()), text.encoding());
      int jobs = options.jobsFor(Long.parseLong(properties.text("bytes")));
      CountDownLatch ended = new CountDownLatch(1);
      Future<Catalog> afterSchema = catalogAfterSchema(directory, ended);
      try {
        program.dump(snapshot, scope, jobs, directory);
      } finally {
        ended.countDown();
      }
      requireUnchanged(atCut, afterSchema);
      directory.write(inventory);
      boolean areDefined = program.dumpDefinitions(excludedTables, directory.excludedTables());
      if (!areDefined || excludedTables.size() < scope.excludedRelations().size()) {
        leftOut.accept(
            "the definitions of excluded tables in %s (some were locked, dropped or unreadable)"
                .formatted(database.name()));
      }

      scope.describeExcluded(database).forEach(leftOut);
      if (options.exclude().credentials()) {
        leftOut.accept("subscriptions and the options of user mappings in " + database.name());
      }
      return new Manifest.Dump(
          roles,
          properties.text("first_superuser"),
          text.encoding(),
          text.locale(),
          properties.findText("comment").orElse(null),
          options.exclude());
    }
  }

  private static List<DatabaseObject> readable(Session session, List<DatabaseObject> relations)
      throws BackupException {
    List<DatabaseObject> readable = new ArrayList<>();
    for (DatabaseObject relation : relations) {
      if (session.is("has_table_privilege(%s::oid, 'SELECT')".formatted(relation.oid()))) {
        readable.add(relation);
      }
    }
    return readable;
  }

  private Future<Catalog> catalogAfterSchema(DumpDirectory directory, CountDownLatch ended) {
    FutureTask<Catalog> catalog =
        new FutureTask<>(() -> {
          while (!directory.hasSchema()
              && !ended.await(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {}
          return currentCatalog();
        });
    Thread.ofPlatform().daemon().start(catalog);
    return catalog;
  }

  /**
   * Compares the catalog twice, because the locks protect only tables, and their connection may be
   * lost. Most changes are harmless once {@code pg_dump} has read the schema.
   */
  private void requireUnchanged(Catalog atCut, Future<Catalog> afterSchema)
      throws BackupException, InterruptedException {
    Catalog atEnd = currentCatalog();
    try {
      atCut.requireUnchanged(afterSchema.get());
    } catch (ExecutionException e) { // pg_dump may have taken the last free connection.
      atCut.requireUnchanged(atEnd);
    }
    atCut.affectingData().requireUnchanged(atEnd);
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

  /** Explains that {@code what} has made a dump fail, and that another attempt may succeed. */
  public static BackupException disturbed(String what) {
    String remedy =
        """
        . If a job keeps doing this to a table that you don't need, \
        add "exclude": {"tables": ["SCHEMA.TABLE"]} beside the database's "url"\
        """;
    return new BackupException(Kind.CHANGED, what + remedy);
  }

  @Override
  public void close() {
    locks.close();
    locks.watch().close();
  }
}
