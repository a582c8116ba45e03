package cutline.backup.dump;

import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import cutline.backup.model.Database;
import cutline.backup.model.Manifest;
import cutline.backup.postgres.DatabaseObject;
import cutline.backup.postgres.ExtensionMember;
import cutline.backup.postgres.Inventory;
import cutline.backup.postgres.Money;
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

/**
 * Dumps a database as its pinned session sees it.
 *
 * @param maxJobs how many tables the server can afford to dump at once
 */
public record DatabaseDump(TableLocks locks, LockWatch watch, int maxJobs) {

  /** Below this size, more connections aren't worth it. */
  private static final long MIN_PARALLEL_BYTES = 16 << 20;

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final int MAX_ATTEMPTS = 3;
  private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

  private static final String PROPERTIES =
      """
      SELECT shobj_description(oid, 'pg_database') AS comment, pg_database_size(oid) AS bytes,
        pg_get_userbyid(10) AS first_superuser
      FROM pg_database WHERE datname = current_database()
      """;

  /** {@code pg_dump} leaves out the credentials that its role can't read. */
  private static final String HIDDEN_CREDENTIALS =
      """
      SELECT format('the options of the user mapping for %I on %I', usename, srvname)
        FROM pg_user_mappings WHERE umoptions IS NULL AND NOT current_setting('is_superuser')::boolean
      UNION ALL SELECT format('subscription %I', subname)
        FROM pg_subscription JOIN pg_database d ON d.oid = subdbid
        WHERE datname = current_database() AND NOT current_setting('is_superuser')::boolean
      """;

  /** Returns whether something was left out only because the dump's role can't read it. */
  public static boolean isHidden(String leftOut) {
    return leftOut.startsWith("the options of the user mapping ")
        || leftOut.startsWith("subscription ");
  }

  /**
   * Saves the dump, and closes the pinned session.
   *
   * @param leftOut receives the name of everything that the dump lacks
   */
  public Manifest.Dump save(Path path, Consumer<String> leftOut)
      throws BackupException, IOException, InterruptedException {
    try (Session pin = locks.pin()) {
      locks.take();
      return dump(pin, new DumpDirectory(path), leftOut);
    } catch (BackupException e) {
      String reason = watch.reason(); // It may have ended our connections.
      throw reason == null ? e : gaveWay(locks.pin().database() + ": " + reason);
    } finally {
      watch.close();
    }
  }

  private Manifest.Dump dump(Session pin, DumpDirectory directory, Consumer<String> leftOut)
      throws BackupException, IOException, InterruptedException {
    // Read these first, because the connection may be lost during a long dump.
    Database database = pin.database();
    Inventory inventory = Inventory.read(pin);
    Scope scope = new Scope(inventory, locks.excluded());
    Catalog atCut =
        Catalog.read(pin)
            .without(scope.excludedKeys())
            .withOnlyRoles(DumpedRoles.mentioned(pin, scope));
    atCut.requireUnchanged(currentCatalog()); // Don't start a dump that is bound to be rejected.
    TextRules text = TextRules.read(pin);
    pin.execute("RESET lc_monetary"); // Reading a connector's slot has pinned it.
    Integer moneyDecimals = Money.tables(pin).isEmpty() ? null : Money.decimals(pin);
    // Release the locks that this takes, because a dump doesn't lock all these tables.
    pin.execute("SAVEPOINT unlocked; SET LOCAL lock_timeout = '5s'");
    List<ExtensionMember> members = ExtensionMember.read(pin, scope.excludedKeys());
    ExtensionMember.readChecksums(pin, members);
    pin.execute("ROLLBACK TO unlocked; RELEASE unlocked");
    Row properties = pin.row(PROPERTIES);
    Map<String, List<String>> roles = DumpedRoles.needed(pin, scope);
    List<String> unsavedLogins = DumpedRoles.loginsBeyond(pin, roles.keySet());
    List<DatabaseObject> excludedTables = readable(pin, scope.undefinedRelations());
    scope.describeExcluded(database).forEach(leftOut);
    pin.texts(HIDDEN_CREDENTIALS).forEach(name -> leftOut.accept(name + " in " + database.name()));

    Database dumped = Money.canPin(moneyDecimals) ? Money.pinned(database) : database;
    PgDump program = new PgDump(new PostgresTool(dumped, pin.version()), text.encoding());
    boolean isSmall = Long.parseLong(properties.text("bytes")) < MIN_PARALLEL_BYTES;
    // A parallel dump fails as soon as it reaches a table that a statement is waiting for.
    int jobs = isSmall || watch.isPatient() ? 1 : maxJobs;
    CountDownLatch ended = new CountDownLatch(1);
    Future<Catalog> afterSchema = catalogAfterSchema(directory, ended);
    try {
      program.dump(pin.text("SELECT pg_export_snapshot()"), scope, jobs, directory);
    } finally {
      ended.countDown();
    }
    requireUnchanged(atCut, afterSchema);
    directory.write(inventory, members);
    boolean areDefined = program.dumpDefinitions(excludedTables, directory.excludedTables());
    if (!areDefined || excludedTables.size() < scope.undefinedRelations().size()) {
      leftOut.accept(
          "the definitions of excluded tables in %s (some were locked, dropped or unreadable)"
              .formatted(database.name()));
    }
    return new Manifest.Dump(
        roles,
        unsavedLogins,
        properties.text("first_superuser"),
        text.encoding(),
        text.locale(),
        moneyDecimals,
        properties.findText("comment").orElse(null),
        locks.excluded());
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
      try (Session session = Session.open(locks.pin().database())) {
        return Catalog.read(session);
      } catch (BackupException e) {
        if (attempt == MAX_ATTEMPTS) {
          throw e;
        }
        Thread.sleep(RETRY_DELAY);
      }
    }
  }

  static BackupException gaveWay(String what) {
    return disturbed(
        what
            + ". Pause that job during the backup, or let it wait longer with \"giveWaySeconds\" (see docs/backup/databases.md)");
  }

  /** Explains that {@code what} has made a dump fail, and that another attempt may succeed. */
  static BackupException disturbed(String what) {
    String remedy =
        """
        . If a job keeps doing this to a table that you don't need, \
        add "exclude": {"tables": ["SCHEMA.TABLE"]} beside the database's "url"\
        """;
    return new BackupException(Kind.CHANGED, what + remedy);
  }
}
