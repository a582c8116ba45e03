package cutline.backup.restore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import cutline.backup.debezium.ConnectorTables;
import cutline.backup.debezium.DebeziumRestore;
import cutline.backup.files.RestoreJob;
import cutline.backup.model.BackupException;
import cutline.backup.model.Database;
import cutline.backup.model.Manifest;
import cutline.backup.postgres.Connections;
import cutline.backup.postgres.Session;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Restores one database, or checks that its server was recovered to the backup's WAL position. */
final class DatabaseRestore implements AutoCloseable {

  /** An earlier run may be frozen, or its last statement may still be running. */
  private static final String FENCE =
      """
      SELECT pg_terminate_backend(pid, 30000) FROM pg_stat_activity
      WHERE application_name = current_setting('application_name') AND pid <> pg_backend_pid()
        AND pg_has_role(usesysid, 'USAGE')
      """;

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

  /** The restored settings must not choose another role for us, or forbid our writes. */
  private static final Map<String, String> WRITER =
      Map.of("role", "none", "default_transaction_read_only", "off");

  private static final String NO_SUCH_DATABASE = "3D000";

  private final RestoreJob job;
  private final Database database;
  private final Manifest.Database saved;
  private final Findings findings;

  /** A later run ends this session to fence this one. */
  private final Session server;

  private @Nullable DumpRestore dump;

  DatabaseRestore(RestoreJob job, Database target) throws BackupException {
    this.job = job;
    database =
        target
            .as("cutline restore " + UUID.nameUUIDFromBytes(target.dbname().getBytes(UTF_8)))
            .withOptions(WRITER);
    saved = requireNonNull(job.manifest().databases().get(target.name()));
    findings = new Findings(target, job.target().dumpOptions(target.name()).accepted());
    server = Session.open(database.sibling(entrance(target, saved)));
  }

  /** Returns the database to connect to. Some providers allow no other than the target. */
  private static String entrance(Database target, Manifest.Database saved) throws BackupException {
    try {
      Connections.refusePooler(target);
      return target.dbname();
    } catch (BackupException e) {
      boolean isMissing =
          e.getCause() instanceof SQLException cause
              && NO_SUCH_DATABASE.equals(cause.getSQLState());
      if (!isMissing || saved.dump() == null) {
        throw e;
      }
      Connections.refusePooler(target.sibling("postgres"));
      return "postgres";
    }
  }

  /**
   * Fences earlier runs, and throws all reasons why the database can't be restored.
   *
   * @param taken the databases that this restore is going to create, with their servers
   */
  void check(Map<List<String>, Database> taken, DebeziumRestore connectors)
      throws BackupException, IOException, InterruptedException {
    checkServer(taken);
    server.execute(FENCE);
    List<BackupException> obstacles = findings.obstacles();
    RestoreRun.collect(obstacles, this::checkDatabase);
    RestoreRun.collect(obstacles, () -> connectors.check(server, dump == null || dump.isLoaded()));
    BackupException.throwAll(obstacles);
  }

  /** After any of these obstacles, the other checks would be pointless, or would hang. */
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
    Database same =
        taken.put(List.of(server.text(Session.SERVER), "database", database.dbname()), database);
    if (same != null) {
      throw database.refused("is the same as %s: correct its url".formatted(same));
    }
  }

  private void checkDatabase() throws BackupException, IOException, InterruptedException {
    if (saved.dump() == null) {
      RecoveryCheck.run(
          server,
          requireNonNull(saved.recovery()),
          ConnectorTables.of(job.manifest(), database),
          findings);
    } else {
      dump = new DumpRestore(job, server, database, saved.dump(), findings);
      dump.check();
    }
  }

  /**
   * Call this for one database at a time, because those on one server may need the same role.
   *
   * @param newRoles the roles that this run has created, for each server
   */
  void prepare(Map<String, Set<String>> newRoles) throws BackupException, InterruptedException {
    if (dump != null) {
      dump.prepare(newRoles.computeIfAbsent(server.text(Session.SERVER), _ -> new TreeSet<>()));
    }
  }

  void restore() throws BackupException, IOException, InterruptedException {
    if (dump == null) {
      job.progress().accept("The server of %s is at the backup's position.".formatted(database));
    } else {
      dump.restore();
    }
  }

  void setPasswords(DebeziumRestore connectors) throws BackupException {
    connectors.setPasswords(server);
  }

  void replayEvents(DebeziumRestore connectors) throws BackupException, IOException {
    connectors.replay(server, database);
  }

  /** Returns the ways in which the database differs from the saved one. */
  Set<String> notes() {
    return findings.notes();
  }

  @Override
  public void close() {
    if (dump != null) {
      dump.close();
    }
    server.close();
  }
}
