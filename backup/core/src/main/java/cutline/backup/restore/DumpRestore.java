package cutline.backup.restore;

import static java.nio.charset.StandardCharsets.UTF_8;

import cutline.backup.debezium.ConnectorTables;
import cutline.backup.dump.DumpDirectory;
import cutline.backup.dump.PgDump;
import cutline.backup.files.RestoreJob;
import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import cutline.backup.model.Database;
import cutline.backup.model.Exclusions;
import cutline.backup.model.Manifest;
import cutline.backup.postgres.ExtensionMember;
import cutline.backup.postgres.Inventory;
import cutline.backup.postgres.Money;
import cutline.backup.postgres.PostgresTool;
import cutline.backup.postgres.Scope;
import cutline.backup.postgres.Session;
import cutline.backup.text.Words;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Restores a dump with {@code pg_restore}. Only a load without errors is marked as loaded. Any
 * other load stays as it is, for the user to finish or to drop.
 */
final class DumpRestore {

  /** What the target was when this run found it. */
  private enum State {
    MISSING,
    EMPTY,
    MARKED,
    LOADED_BY_HAND
  }

  /** An unpinned dump has its old server's way of writing money, but doesn't say which. */
  static final String SET_MONEY =
      "set lc_monetary as on the old server, which this backup doesn't record";

  private final RestoreJob job;
  private final Session server;
  private final Database target;
  private final Manifest.Dump saved;
  private final Findings findings;
  private final Exclusions excluded;
  private final DumpDirectory dump;
  private final Inventory inventory;
  private final boolean isMoneyPinned;
  private final PgRestore pgRestore;
  private final Selection selection;
  private final List<ExtensionMember> members;
  private final DatabaseDefinition definition;
  private final RestoreMark mark;
  private State state = State.MISSING;

  /** {@code server} is connected to the target, unless that is missing. */
  DumpRestore(
      RestoreJob job, Session server, Database target, Manifest.Dump saved, Findings findings)
      throws BackupException, IOException, InterruptedException {
    this.job = job;
    this.server = server;
    this.target = target;
    this.saved = saved;
    this.findings = findings;
    excluded = saved.excluded().and(job.target().dumpOptions(target.name()).exclude());
    dump = new DumpDirectory(job.backup().file(Manifest.dumpFile(target.name())));
    inventory = dump.inventory();
    isMoneyPinned =
        !job.manifest().schema().equals(Manifest.PREVIOUS_SCHEMA)
            && Money.canPin(saved.moneyDecimals());
    PostgresTool tool =
        new PostgresTool(isMoneyPinned ? Money.pinned(target) : target, server.version());
    pgRestore = new PgRestore(tool, dump);
    Contents contents = Contents.read(tool, dump);
    definition =
        DatabaseDefinition.parse(pgRestore.databaseScript(contents), saved.comment(), target);
    selection = new Selection(dump, inventory, contents, excluded);
    Set<String> unwanted = new HashSet<>();
    inventory.excluded(excluded).forEach(object -> unwanted.add(object.name()));
    members =
        dump.extensionMembers().stream().filter(each -> !unwanted.contains(each.name())).toList();
    mark = new RestoreMark(target.name(), job.manifest().id());
    if (server.database().dbname().equals(target.dbname())) {
      state = mark.isLoaded(server, excluded) ? State.MARKED : State.EMPTY;
    }
  }

  /** Returns whether an earlier run has loaded the dump or, after {@link #check}, the user has. */
  boolean isLoaded() {
    return state == State.MARKED || state == State.LOADED_BY_HAND;
  }

  Exclusions excluded() {
    return excluded;
  }

  /** Adds the reasons against a restore to the findings. This only reads. */
  void check() throws BackupException, IOException {
    TargetPreflight preflight = new TargetPreflight(server, selection, findings);
    boolean isByHand = findings.isUnchecked();
    if (state == State.MISSING) {
      preflight.checkCreation(definition);
    } else if (state == State.EMPTY) {
      Inventory present = Inventory.read(server);
      if (isByHand && mark.isContradictedIn(server)) {
        throw target.refused(
            "is not empty, but was restored from another dump: rename it, or restore to another database");
      }
      if (isByHand && preflight.isLoadedByHand(present)) {
        state = State.LOADED_BY_HAND;
      } else {
        preflight.checkEmpty(present, excluded);
      }
      preflight.checkLocale(saved);
    }
    preflight.checkCurrency(saved, definition);
    if (isLoaded() && !RestoreMark.canBeWritten(server, excluded)) {
      findings.refuse(
          "has no table that the restoring role owns, so it can't be marked as restored: restore with the role that loaded it");
    }
    if (!isLoaded() && !isByHand) {
      preflight.checkExtensions();
      preflight.checkOwners(saved.roles().keySet());
    }
  }

  /**
   * Returns the tables that have changed since they were loaded. If a service has written to the
   * database, it no longer fits the other databases and the topics. This only reads.
   */
  List<String> changedTables() throws BackupException, IOException, InterruptedException {
    if (findings.isUnchecked()) {
      if (state == State.MARKED) {
        findings.note(
            "was loaded by an earlier run, and its rows weren't compared with the backup's");
      }
      return List.of();
    }
    say("Comparing %s with the backup ...".formatted(target));
    PgDump pgDump = new PgDump(pgRestore.tool(), saved.encoding());
    try (Session session = Session.open(target)) {
      return new RowComparison(session, selection, pgRestore, pgDump, findings)
          .differences(excluded, ConnectorTables.heartbeats(job.manifest(), target));
    } catch (BackupException e) {
      throw new BackupException(
          e.kind(),
          "%s. So its rows can't be compared with the backup's: correct that, and restore again. If you can't, and are sure that nothing has written to it, %s to keep it"
              .formatted(e.getMessage(), findings.uncheckedAdvice()),
          e);
    }
  }

  /**
   * Creates the roles and the database, and restores the properties that the load may depend on.
   *
   * @param newRoles the roles that this run has created on the server; this adds to them
   */
  void prepare(Set<String> newRoles) throws BackupException, InterruptedException {
    Set<String> created =
        new RoleRestore(server, saved, selection.contents(), findings).run(newRoles);
    if (!created.isEmpty()) {
      say(
          "Created these roles for %s, without passwords: %s."
              .formatted(target, String.join(", ", created)));
    }
    if (state == State.MISSING) {
      definition.createUnfinished(server);
    } else if (state == State.EMPTY) {
      var before = Inventory.read(server).database();
      definition.prepare(server);
      List<String> replaced = before.traitsBeyond(Inventory.read(server).database());
      if (!replaced.isEmpty()) {
        say(
            "Replaced these in %s with the backup's: %s."
                .formatted(target, String.join(", ", replaced)));
      }
    }
    if (!isLoaded() && findings.isUnchecked()) {
      throw target.refused(
          "is ready for you to load its dump. Do that, and then restore again. For example: pg_restore --dbname='%s' %s"
              .formatted(url(), dump.path()));
    }
  }

  void restore(int jobs) throws BackupException, IOException, InterruptedException {
    if (!isLoaded()) {
      load(jobs);
    } else if (state == State.LOADED_BY_HAND) {
      new ExtensionRestore(target, members, _ -> false, findings).compare();
    }
    try (Session session = Session.open(target)) {
      if (state != State.MARKED) {
        definition.finish(session).forEach(findings::note);
      }
      switch (state) {
        case MISSING, EMPTY -> mark.writeLoaded(session, excluded);
        case MARKED -> {}
        case LOADED_BY_HAND ->
            findings.note(
                "was loaded by hand, so Cutline hasn't checked its schema, privileges, rows, sequences or large objects (see \"Compare the schema\" in docs/backup/databases.md)");
      }
      SchemaComparison comparison =
          new SchemaComparison(inventory, Inventory.read(session), findings);
      if (state != State.LOADED_BY_HAND) { // An inventory can't show all that such a load may lack.
        comparison.noteDifferences(selection.objects(), excluded);
      }
      comparison.noteExclusions(saved.excluded(), excluded);
      new Refreshes(selection, findings).noteUnpopulated(session);
      Analysis.run(session, Scope.read(session, excluded), findings);
    }
    say(
        (isLoaded() ? "Analyzed %s, which was already loaded." : "Restored and analyzed %s.")
            .formatted(target));
    if (Files.exists(dump.excludedTables())) {
      findings.note(
          "was saved without some tables. To create them, empty, run psql '%s' --file=%s"
              .formatted(url(), dump.excludedTables()));
    }
  }

  /** Call this last, because the limit may allow no other session. */
  void limitConnections(Session session) throws BackupException {
    definition.limitConnections(session).forEach(findings::note);
  }

  private void load(int jobs) throws BackupException, IOException, InterruptedException {
    say("Restoring %s ...".formatted(target));
    if (!selection.kept().isEmpty()) {
      say("Keeping what %s already has: %s.".formatted(target, Words.some(selection.kept())));
    }
    Contents refreshes = selection.contents().refreshes();
    Contents triggers = selection.contents().eventTriggers();
    List<String> errors = new ArrayList<>();
    Contents all = selection.contents().without(refreshes).without(triggers);
    Contents rest = all.without(all.schemas());
    errors.addAll(load(all.schemas(), jobs));
    if (members.isEmpty()) {
      errors.addAll(load(rest, jobs));
    } else {
      var extensions =
          new ExtensionRestore(
              target, members, name -> !selection.kept().contains("extension " + name), findings);
      errors.addAll(load(rest.beforeTables(), jobs));
      extensions.prepare();
      errors.addAll(load(rest.without(rest.beforeTables()), jobs));
      errors.addAll(extensions.finish());
    }
    // A materialized view may convert money, which needs the real currency. Event triggers come
    // last, because a refresh would fire them, and they may write rows.
    PgRestore unpinned = new PgRestore(new PostgresTool(target, server.version()), dump);
    errors.addAll(new Refreshes(selection, findings).run(unpinned, jobs));
    errors.addAll(load(triggers, 1));
    if (!errors.isEmpty()) {
      errors.add(
          mayBeMisreadMoney(String.join("\n", errors))
              ? "is only partly loaded, and stores money: %s. Then drop the database, and restore again"
                  .formatted(SET_MONEY)
              : "is only partly loaded. To continue, correct these errors in it, %s, and restore again. To load it again, drop the database. See docs/backup/databases.md"
                  .formatted(findings.uncheckedAdvice()));
      BackupException.throwAll(
          errors.stream()
              .map(why -> new BackupException(Kind.SERVER, target + " " + why))
              .toList());
    }
  }

  private List<String> load(Contents stage, int jobs)
      throws BackupException, IOException, InterruptedException {
    server.execute("SELECT"); // Without this session, another run could start a load, too.
    return pgRestore.load(stage, jobs, findings);
  }

  /** Returns whether a failure names money, or a table with money, that was loaded unpinned. */
  boolean mayBeMisreadMoney(String failure) throws BackupException {
    if (isMoneyPinned) {
      return false;
    }
    try (Session session = Session.open(target)) {
      return Stream.concat(Stream.of("money"), Money.tables(session).stream())
          .map(name -> Pattern.compile("(?<!\\w)" + Pattern.quote(name) + "(?!\\w)"))
          .anyMatch(name -> name.matcher(failure).find());
    }
  }

  private void say(String sentence) {
    job.progress().accept(sentence);
  }

  /** Returns the URL with which to load the dump by hand, as securely as Cutline itself would. */
  private String url() throws BackupException {
    String user = URLEncoder.encode(server.text("SELECT session_user"), UTF_8);
    StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
    for (String key :
        List.of("sslmode", "channel_binding", "require_auth", "sslrootcert", "sslcert", "sslkey")) {
      String value =
          target.settings().get(key.replace("_binding", "Binding").replace("_auth", "Auth"));
      if (value != null) {
        query.add(key + "=" + URLEncoder.encode(value, UTF_8));
      }
    }
    if (isMoneyPinned) {
      query.add("options=" + URLEncoder.encode(Money.PIN, UTF_8));
    }
    return "postgresql://%s@%s%s".formatted(user, target.address(), query).replace("+", "%20");
  }
}
