package cutline.backup.restore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import cutline.backup.debezium.ConnectorTables;
import cutline.backup.debezium.DebeziumRestore;
import cutline.backup.files.RestoreJob;
import cutline.backup.model.BackupException;
import cutline.backup.model.Database;
import cutline.backup.model.Manifest;
import cutline.backup.postgres.Budget;
import cutline.backup.postgres.Connections;
import cutline.backup.postgres.Session;
import cutline.backup.text.Words;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Restores one database, or checks that its server was recovered to the backup's WAL position. */
final class DatabaseRestore implements AutoCloseable {

  /** All sessions of a restore have the same name, including those of {@code pg_restore}. */
  private static final String OTHER_RUNS =
      """
      FROM pg_stat_activity
      WHERE application_name = current_setting('application_name') AND pid <> pg_backend_pid()
      """;

  /** An earlier run may be frozen, or its last statement may still be running. */
  private static final String FENCE =
      "SELECT pg_terminate_backend(pid, 30000) %s AND pg_has_role(usesysid, 'USAGE')"
          .formatted(OTHER_RUNS);

  /** How long a closed session may still be listed. */
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /**
   * Whether fewer synchronous standbys are connected than the server requires, as in {@code ANY 2
   * (a, b, c)}. Without privileges, a standby's state is null.
   */
  private static final String LACKS_STANDBY =
      """
      wanted <> ''
        AND (SELECT count(*) FROM pg_stat_replication WHERE sync_state IS DISTINCT FROM 'async')
          < coalesce(substring(wanted FROM '(?i)^ *(?:first|any)? *([0-9]+) *[(]')::integer, 1)
      FROM current_setting('synchronous_standby_names') wanted
      """;

  /** The restored settings must not choose another role, forbid writes, or fill the output. */
  private static final Map<String, String> WRITER =
      Map.of(
          "role", "none", "default_transaction_read_only", "off", "client_min_messages", "warning");

  private static final String NO_SUCH_DATABASE = "3D000";
  private static final String NO_CONNECTIONS_ALLOWED = "55000";

  private final RestoreJob job;
  private final Database database;
  private final Manifest.Database saved;
  private final Findings findings;
  private final RestoreMark mark;

  /** Shows other runs that this one is alive. A later run ends this session to fence this one. */
  private final Session server;

  private @Nullable DumpRestore dump;

  DatabaseRestore(RestoreJob job, Database target) throws BackupException {
    this.job = job;
    database =
        target
            .as("cutline restore " + UUID.nameUUIDFromBytes(target.dbname().getBytes(UTF_8)))
            .withOptions(WRITER);
    saved = requireNonNull(job.manifest().databases().get(target.name()));
    findings = new Findings(target, job.target().dumpOptions(target.name()), job.manifest().id());
    mark = new RestoreMark(target.name(), job.manifest().id());
    server = Session.open(database.sibling(entrance(target, saved)));
  }

  /** Returns the database to connect to. Some providers allow no other than the target. */
  private static String entrance(Database target, Manifest.Database saved) throws BackupException {
    try {
      Connections.refusePooler(target);
      return target.dbname();
    } catch (BackupException e) {
      String state = e.getCause() instanceof SQLException cause ? cause.getSQLState() : null;
      if (NO_CONNECTIONS_ALLOWED.equals(state)) {
        throw target.refused("allows no connections: if a killed restore has created it, drop it");
      }
      if (!NO_SUCH_DATABASE.equals(state) || saved.dump() == null) {
        throw e;
      }
      Connections.refusePooler(target.sibling("postgres"));
      return "postgres";
    }
  }

  /**
   * Throws the reasons why the database can't be restored.
   *
   * @param taken the databases that this restore is going to create, with their servers
   */
  void check(Map<List<String>, Database> taken, DebeziumRestore connectors)
      throws BackupException, IOException, InterruptedException {
    checkServer(taken);
    requireUnfinished();
    if (saved.dump() != null) {
      dump = new DumpRestore(job, server, database, saved.dump(), findings);
    }
    if (!isLoaded()) {
      requireNoOtherRun();
    }
    List<BackupException> reasons = findings.reasons();
    RestoreRun.collect(reasons, this::checkDatabase);
    RestoreRun.collect(reasons, () -> connectors.check(server, isLoaded()));
    BackupException.throwAll(reasons);
  }

  private void requireUnfinished() throws BackupException {
    if (isConnectedToTarget() && mark.isFinished(server)) {
      throw database.refused(
          "belongs to a restore of this backup that was completed, and may have changed since. "
              + howToStartOver());
    }
  }

  private String howToStartOver() {
    List<String> all = job.target().databases().values().stream().map(Database::dbname).toList();
    return "To start over, stop the application, %s, and remove the restored topics and connectors (see \"If servers have survived\" in docs/backup/runbook.md)"
        .formatted(
            saved.dump() == null
                ? "recover all servers again"
                : "rename or drop all restored databases (%s)".formatted(String.join(", ", all)));
  }

  private boolean isConnectedToTarget() {
    return server.database().dbname().equals(database.dbname());
  }

  private boolean isLoaded() {
    return dump == null || dump.isLoaded();
  }

  /** Ends the sessions of earlier runs. A run that is refused must not do this. */
  void fence() throws BackupException {
    if (isLoaded()) {
      server.execute(FENCE);
    }
  }

  /** If one of these checks fails, the others would be pointless, or would hang. */
  private void checkServer(Map<List<String>, Database> taken) throws BackupException {
    if (server.is("pg_is_in_recovery()")) {
      throw database.refused(
          "is still recovering, or is a standby: try again when pg_is_in_recovery() returns false");
    }
    if (server.is(LACKS_STANDBY)) {
      throw database.refused(
          "lacks a synchronous standby, so its commits would wait: start one, or clear synchronous_standby_names");
    }
    if (server.version() < saved.version()) {
      throw database.refused(
          "runs PostgreSQL %d: restore to version %d or later"
              .formatted(server.version(), saved.version()));
    }
    Database same = taken.put(List.of(server(), database.dbname()), database);
    if (same != null) {
      throw database.refused("is the same as %s: correct its url".formatted(same));
    }
  }

  /** Each run connects before it looks for others, so two runs can't miss each other. */
  private void requireNoOtherRun() throws BackupException, InterruptedException {
    long start = System.nanoTime();
    while (server.is("true " + OTHER_RUNS)) {
      if (System.nanoTime() - start > EXIT_TIMEOUT.toNanos()) {
        throw database.refused(
            "is being loaded by another restore: wait for it. If you have killed it, run SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = '%s'"
                .formatted(server.text("SHOW application_name")));
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  private void checkDatabase() throws BackupException, IOException, InterruptedException {
    if (dump != null) {
      dump.check();
    }
    if (isLoaded()) {
      refuseChanges();
    }
  }

  /**
   * Throws if something has written to the database. Call this once everything is restored: from
   * then on, a write is the application's own progress.
   */
  void requireUnchanged() throws BackupException, IOException, InterruptedException {
    refuseChanges();
    BackupException.throwAll(findings.reasons());
  }

  private void refuseChanges() throws BackupException, IOException, InterruptedException {
    if (dump == null) {
      RecoveryCheck.run(
          server,
          requireNonNull(saved.recovery()),
          ConnectorTables.of(job.manifest(), database),
          findings);
      return;
    }
    List<String> tables = dump.changedTables();
    if (tables.isEmpty()) {
      return;
    }
    findings.refuse(
        dump.mayBeMisreadMoney(String.join(", ", tables))
            ? "differs from the backup in %s, so its money may have been misread: %s. %s"
                .formatted(Words.some(tables), DumpRestore.SET_MONEY, howToStartOver())
            : "differs from the backup in %s, so a service or a job seems to have run since it was loaded. %s. Only if this happens again after starting over, although nothing else has written, %s to keep it"
                .formatted(Words.some(tables), howToStartOver(), findings.uncheckedAdvice()));
  }

  String server() throws BackupException {
    return server.text(Session.SERVER);
  }

  /** Returns what the server has left for loads, beside the sessions that are open. */
  Budget budget(List<DatabaseRestore> onServer) throws BackupException {
    return Budget.of(server, onServer.stream().map(each -> each.database).toList(), 0, 0);
  }

  /**
   * Call this for one database at a time, because those on one server may need the same role.
   *
   * @param newRoles the roles that this run has created, for each server
   */
  void prepare(Map<String, Set<String>> newRoles) throws BackupException, InterruptedException {
    if (dump != null) {
      dump.prepare(newRoles.computeIfAbsent(server(), _ -> new TreeSet<>()));
    }
  }

  void restore(int jobs) throws BackupException, IOException, InterruptedException {
    if (dump == null) {
      findings.note(
          "was recovered to the backup's WAL position, so Cutline hasn't checked its rows");
    } else {
      dump.restore(jobs);
    }
  }

  void setPasswords(DebeziumRestore connectors) throws BackupException {
    connectors.setPasswords(server);
  }

  void replayEvents(DebeziumRestore connectors) throws BackupException, IOException {
    connectors.replay(server, database);
  }

  /** Call this once the whole restore has succeeded. */
  void finish() throws BackupException {
    try (Session session = Session.open(database)) {
      server.execute("SELECT"); // Throws if this run was fenced before the new session existed.
      if (dump != null) {
        dump.limitConnections(session);
      }
      mark.writeFinished(
          session,
          dump == null ? job.target().dumpOptions(database.name()).exclude() : dump.excluded());
    }
  }

  /** Returns the ways in which the database differs from the saved one. */
  Set<String> notes() {
    return findings.notes();
  }

  @Override
  public void close() {
    server.close();
  }
}
