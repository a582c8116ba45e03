package cutline.backup.restore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import cutline.backup.debezium.ConnectorTables;
import cutline.backup.dump.DumpDirectory;
import cutline.backup.files.BackupFiles;
import cutline.backup.files.RestoreJob;
import cutline.backup.model.BackupException;
import cutline.backup.model.Database;
import cutline.backup.model.DumpOptions;
import cutline.backup.model.Exclusions;
import cutline.backup.model.Manifest;
import cutline.backup.postgres.Inventory;
import cutline.backup.postgres.PostgresTool;
import cutline.backup.postgres.Scope;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.Sql;
import cutline.backup.text.Words;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Restores a dump, so that its database has all of it or none, whenever we are killed.
 *
 * <p>A missing database is loaded in parallel as an {@link UnfinishedDatabase}. An existing one is
 * loaded in one transaction, because we couldn't undo half a load without deleting from it. Either
 * way, the {@link RestoreMark} appears together with the data.
 */
final class DumpRestore implements AutoCloseable {

  private final RestoreJob job;
  private final Session server;
  private final Database target;
  private final Manifest.Dump saved;
  private final Findings findings;
  private final DumpOptions options;
  private final Exclusions excluded;
  private final DumpDirectory dump;
  private final Inventory inventory;
  private final Selection selection;
  private final DatabaseDefinition definition;
  private @Nullable UnfinishedDatabase unfinished;
  private boolean isLoaded;

  /** The properties that an existing database is going to lose. */
  private final List<String> replaced = new ArrayList<>();

  DumpRestore(
      RestoreJob job, Session server, Database target, Manifest.Dump saved, Findings findings)
      throws BackupException, IOException, InterruptedException {
    this.job = job;
    this.server = server;
    this.target = target;
    this.saved = saved;
    this.findings = findings;
    options = job.target().dumpOptions(target.name());
    excluded = saved.excluded().and(options.exclude());
    dump = new DumpDirectory(job.backup().file(Manifest.dumpFile(target.name())));
    inventory = dump.inventory();
    PostgresTool tool = new PostgresTool(target, server.version());
    Contents contents = Contents.read(tool, dump);
    definition =
        DatabaseDefinition.parse(
            new PgRestore(tool, dump).databaseScript(contents), saved.comment());
    selection = new Selection(dump, inventory, contents, findings);
    selection.leaveOut(inventory.excluded(excluded));
    selection.skip(options.skip());
  }

  /** Returns whether an earlier run or the user has loaded the dump. Call {@link #check} first. */
  boolean isLoaded() {
    return isLoaded;
  }

  /** Adds all obstacles to the findings. Nothing that this writes outlasts {@link #close}. */
  void check() throws BackupException, IOException, InterruptedException {
    UnfinishedDatabase.dropAbandoned(server, target);
    if (!server.is("true FROM pg_database WHERE datname = " + Sql.literal(target.dbname()))) {
      createUnfinished();
    }
    try (Session session = Session.open(destination())) {
      Inventory present = Inventory.read(session);
      checkContent(session, present);
      String preparation;
      try (Transaction trial = new Transaction(session)) {
        roles(session).createMissing(trial);
        definition.applyProperties(trial, destination().dbname(), findings);
        preparation = trial.script();
        if (unfinished == null && !isLoaded) {
          replaced.addAll(present.database().traitsBeyond(Inventory.read(session).database()));
        }
      }
      if (!isLoaded && !options.isLoadedByHand()) {
        // Each large object takes a lock, and the server's other databases need some, too.
        Contents tried =
            isParallel() ? selection.contents().withoutLargeObjects() : selection.contents();
        TrialLoad.run(pgRestore(), tried, options.searchPath(), preparation)
            .report(session, isParallel(), findings);
      }
    }
  }

  private void createUnfinished() throws BackupException, InterruptedException {
    try {
      unfinished = new UnfinishedDatabase(server, target, definition);
      Session.open(unfinished.database()).close(); // pg_hba.conf may admit only certain names.
    } catch (BackupException e) {
      try (Transaction trial = new Transaction(server)) {
        roles(server).createMissing(trial);
      }
      String extensions =
          selection.objects().stream()
              .filter(object -> object.is("extension"))
              .map(object -> "; CREATE EXTENSION " + object.identity())
              .collect(Collectors.joining());
      throw target.refused(
          "doesn't exist, and its role can't create it (%s): create it first. It was made with %s%s"
              .formatted(
                  requireNonNullElse(e.getCause(), e).getMessage(),
                  definition.create(target.dbname()),
                  extensions));
    }
  }

  private void checkContent(Session session, Inventory present)
      throws BackupException, IOException {
    TargetRules rules = new TargetRules(session, findings);
    rules.checkText(saved);
    if (options.isLoadedByHand()) {
      isLoaded = unfinished == null && rules.isLoadedByHand(selection.objects(), present);
      return;
    }
    switch (mark(session).read(session)) {
      case INTACT -> isLoaded = true;
      case OUTDATED ->
          throw target.refused(
              "may have been changed since it was restored: rename it, or restore to another database");
      case MISSING -> {
        selection.leaveOut(inventory.excluded(rules.checkEmpty(present, inventory, excluded)));
        selection.keepExisting(present);
        new ExtensionData(session, selection, findings).check(inventory, present);
        rules.checkDefaultPrivileges(excluded);
      }
    }
  }

  /**
   * Creates the roles, and restores the properties that must come before the data.
   *
   * @param newRoles the roles that this run has created on the server; this adds to them
   */
  void prepare(Set<String> newRoles) throws BackupException, InterruptedException {
    try (Session session = Session.open(destination());
        Transaction transaction = new Transaction(session)) {
      if (!replaced.isEmpty()) {
        job.progress()
            .accept(
                "Replacing these in %s with the backup's: %s."
                    .formatted(target, String.join(", ", replaced)));
      }
      RoleRestore roles = roles(session);
      roles.noteDifferences();
      Set<String> created = roles.createMissing(transaction);
      for (String role : newRoles) {
        roles.joinIfOwner(transaction, role);
      }
      newRoles.addAll(created);
      // A load in one transaction includes the rest, but its functions may depend on the settings.
      DatabaseDefinition early =
          isParallel() || options.isLoadedByHand() ? definition : definition.onlySettings();
      early.applyProperties(transaction, destination().dbname(), findings);
      if (unfinished != null) {
        unfinished.keepOthersOut(session);
      }
      BackupException.throwAll(findings.obstacles());
      transaction.commit();
      if (!created.isEmpty()) {
        job.progress()
            .accept(
                "Created these roles for %s, without passwords: %s."
                    .formatted(target, String.join(", ", created)));
      }
    }
    if (options.isLoadedByHand() && !isLoaded) {
      finish();
      throw target.refused(
          "is ready for you to load its dump. Do that, and then restore again. For example: pg_restore --dbname=%s %s"
              .formatted(url(), dump.path()));
    }
  }

  void restore() throws BackupException, IOException, InterruptedException {
    try {
      if (!isLoaded) {
        load();
      }
    } catch (BackupException e) {
      throw Remedies.addTo(e);
    }
    finish();
    try (Session session = Session.open(destination())) {
      Inventory restored = Inventory.read(session);
      new Comparison(inventory, restored, findings)
          .run(selection.objects(), saved.excluded(), excluded);
      Analysis.run(session, new Scope(restored, excluded), options.searchPath(), findings);
    }
    job.progress()
        .accept(
            (isLoaded ? "Analyzed %s, which was already restored." : "Restored and analyzed %s.")
                .formatted(target));
    if (Files.exists(dump.excludedTables())) {
      findings.note(
          "was saved without some tables. To create them, empty, run psql %s --file=%s"
              .formatted(url(), dump.excludedTables()));
    }
  }

  private void load() throws BackupException, IOException, InterruptedException {
    job.progress().accept("Restoring %s ...".formatted(target));
    if (!selection.kept().isEmpty()) {
      job.progress()
          .accept(
              "Keeping what %s already has: %s.".formatted(target, Words.some(selection.kept())));
    }
    PgRestore source = pgRestore();
    RestoreMark mark;
    String properties;
    try (Session session = Session.open(destination());
        Transaction trial = new Transaction(session)) {
      mark = mark(session);
      definition.applyProperties(trial, destination().dbname(), findings);
      properties = trial.script();
    }
    BackupException.throwAll(findings.obstacles());
    if (isParallel()) {
      Contents contents = selection.contents();
      source.load(
          server.isSuperuser() ? List.of(contents) : contents.stages(),
          options.jobsFor(BackupFiles.size(dump.path())));
      requireNonNull(unfinished).mark(mark);
    } else {
      source
          .tool()
          .runPsql(
              out -> {
                out.write(("BEGIN;\n" + properties).getBytes(UTF_8));
                source.writeScript(selection.contents(), options.searchPath(), out);
                out.write((mark.sql() + "COMMIT;\n").getBytes(UTF_8));
              },
              "--set=ON_ERROR_STOP=1");
    }
  }

  /** {@code pg_restore} can't load with a search path, so that takes a script, too. */
  private boolean isParallel() {
    return unfinished != null && options.searchPath() == null;
  }

  private void finish() throws BackupException {
    if (unfinished != null) {
      unfinished.finish(definition, findings);
    }
  }

  private String url() throws BackupException {
    return "postgresql://%s@%s"
        .formatted(URLEncoder.encode(server.text("SELECT session_user"), UTF_8), target.address());
  }

  private RestoreMark mark(Session session) throws BackupException {
    String restore =
        "Restored by Cutline from %s in backup %s, without %s."
            .formatted(
                target.name(),
                job.manifest().id(),
                List.of(excluded.schemas(), excluded.tables(), options.skip()));
    return new RestoreMark(
        restore,
        Scope.read(session, excluded).relations(),
        ConnectorTables.of(job.manifest(), target));
  }

  private RoleRestore roles(Session session) throws BackupException, InterruptedException {
    return new RoleRestore(session, saved, selection.contents(), findings);
  }

  /** Asking the server also throws if a later run has fenced this one. */
  private PgRestore pgRestore() throws BackupException {
    return new PgRestore(new PostgresTool(destination(), server.version()), dump);
  }

  private Database destination() {
    return unfinished == null ? target : unfinished.database();
  }

  @Override
  public void close() {
    if (unfinished != null) {
      unfinished.close();
    }
  }
}
