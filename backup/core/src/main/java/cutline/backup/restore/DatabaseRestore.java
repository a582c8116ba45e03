package cutline.backup.restore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import cutline.backup.debezium.OutboxRestore;
import cutline.backup.dump.DumpedRoles;
import cutline.backup.files.RestoreJob;
import cutline.backup.model.BackupException;
import cutline.backup.model.Database;
import cutline.backup.model.Manifest;
import cutline.backup.postgres.Connections;
import cutline.backup.postgres.PostgresTool;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.Sql;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Restores one database, or checks that its server was recovered to the backup's log position.
 *
 * <p>A dump is restored in one transaction, which also adds the backup's id and a fingerprint to
 * the database's comment. If the fingerprint still matches, a repeated restore knows that the
 * database is done. So no database is ever dropped.
 */
record DatabaseRestore(RestoreJob job, Database database) {

  /** The rows written since the server's last recovery, including those of this transaction. */
  private static final String WRITES =
      """
      (SELECT coalesce(sum(s.n_tup_ins + s.n_tup_upd + s.n_tup_del + x.n_tup_ins + x.n_tup_upd + x.n_tup_del), 0)
        FROM pg_stat_user_tables s JOIN pg_stat_xact_user_tables x USING (relid) JOIN pg_class c ON c.oid = relid
        WHERE relkind = 'r' AND relpersistence <> 't' AND coalesce(pg_partition_root(relid), relid) IS DISTINCT FROM %s)
      """;

  /** Changes with every write, truncation or new column. Without statistics, it never repeats. */
  private static final String FINGERPRINT =
      """
      md5(concat(%s, query_to_xml('SELECT count(*) FROM ' || %s::regclass, true, true, ''),
        CASE WHEN NOT current_setting('track_counts')::boolean THEN random() END,
        ARRAY(SELECT (relname, relfilenode, attname)::text FROM %s JOIN pg_attribute ON attrelid = c.oid
          WHERE relkind = 'r' ORDER BY c.oid, attnum)))
      """;

  /**
   * Whether {@link #WRITES} has counted since this timeline began. A crash resets the statistics.
   */
  private static final String HAS_COUNTED =
      """
      current_setting('track_counts')::boolean AND modification + interval '1s' >
        CASE WHEN current_setting('server_version_num')::integer < 150000 THEN pg_postmaster_start_time() ELSE stats_reset END
      FROM pg_stat_archiver, pg_stat_file('pg_wal/' || left(pg_walfile_name(pg_current_wal_lsn()), 8) || '.history')
      """;

  /** An earlier run may be frozen, or its last statement may still be running. */
  private static final String FENCE =
      """
      SELECT pg_terminate_backend(pid, 30000) FROM pg_stat_activity
      WHERE application_name = current_setting('application_name') AND pid <> pg_backend_pid()
      """;

  private static final String COMMENT =
      "(SELECT shobj_description(oid, 'pg_database') FROM pg_database WHERE datname = current_database())";

  /**
   * Whether fewer synchronous standbys are connected than the server requires, as in {@code ANY 2
   * (a, b, c)}. Without privileges, a standby's state is null.
   */
  private static final String LACKS_STANDBY =
      """
      wanted <> '' AND (SELECT count(*) FROM pg_stat_replication WHERE sync_state IS DISTINCT FROM 'async')
        < coalesce(substring(wanted FROM '(?i)^ *(?:first|any)? *([0-9]+) *[(]')::integer, 1)
      FROM current_setting('synchronous_standby_names') wanted
      """;

  /** The last line of a timeline's history names its parent, and where the recovery stopped. */
  private static final String WAS_RECOVERED =
      """
      system_identifier = %s AND stop[1] = '%s' AND stop[2]::pg_lsn = '%s'
      FROM pg_control_system(), left(pg_walfile_name(pg_current_wal_lsn()), 8) timeline, regexp_match(
        CASE WHEN timeline <> '00000001' THEN pg_read_file('pg_wal/' || timeline || '.history') END,
        $r$(\\d+)\\t\\S+\\tbefore LSN (\\S+)\\s*\\Z$r$) stop
      """;

  private Manifest.Database saved() {
    return requireNonNull(job.manifest().databases().get(database.name()));
  }

  /**
   * Throws unless the database can be restored.
   *
   * @param taken the databases and slots that this restore is going to create, with their servers
   */
  void check(Map<List<String>, Database> taken) throws BackupException, InterruptedException {
    Database entrance = saved().dump() == null ? database : database.maintenance();
    Connections.refusePooler(entrance);
    try (Session server = Session.open(entrance)) {
      if (server.is("pg_is_in_recovery()")) {
        throw database.refused(
            "is still recovering, or is a standby: try again when pg_is_in_recovery() returns false");
      }
      if (server.is(LACKS_STANDBY)) {
        throw database.refused(
            "lacks a synchronous standby, so its commits would wait: start one, or clear synchronous_standby_names");
      }
      if (saved().recovery() instanceof Manifest.LogPosition position) {
        checkRecovery(server, position);
      } else if (saved().dump() instanceof Manifest.Dump dump && !isRestored(server)) {
        checkServer(server, dump);
        checkRights(server, dump);
      }
      String identity = server.text(Session.SERVER);
      if (taken.put(List.of(identity, "database", database.dbname()), database)
          instanceof Database same) {
        throw database.refused("is the same as %s: correct its url".formatted(same));
      }
      outboxes().check(server, saved().dump() == null || isRestored(server), taken);
    }
  }

  private void checkRecovery(Session session, Manifest.LogPosition position)
      throws BackupException {
    if (!session.is("has_function_privilege('pg_read_file(text)', 'EXECUTE')")) {
      throw database.refused(
          "doesn't let its role read where the recovery stopped: restore as a superuser");
    }
    String advice =
        ": recover its server with " + position.postgresql().strip().replace("\n", ", ");
    if (!session.is(
        WAS_RECOVERED.formatted(position.system(), position.timeline(), position.lsn()))) {
      throw database.refused("is not at the backup's position" + advice);
    }
    if (session.is(writes() + " > 0") || !session.is(HAS_COUNTED)) {
      throw database.refused("may have been changed since its recovery" + advice);
    }
  }

  private void checkServer(Session server, Manifest.Dump dump)
      throws BackupException, InterruptedException {
    int version = server.version();
    if (version < saved().version()) {
      throw database.refused(
          "runs PostgreSQL %d: restore to version %d or later"
              .formatted(version, saved().version()));
    }
    for (String program : List.of("pg_restore", "psql")) {
      new PostgresTool(database, version).path(program);
    }
    requireAll(
        dump.extensions(),
        server.texts("SELECT name FROM pg_available_extensions"),
        "needs the extension %s: install it on the server");
    requireAll(
        dump.tablespaces(),
        server.texts("SELECT spcname FROM pg_tablespace"),
        "needs the tablespace %s: create it on the server");
  }

  private void checkRights(Session server, Manifest.Dump dump) throws BackupException {
    if (!exists(server)
        && !server.is("rolsuper OR rolcreatedb FROM pg_roles WHERE rolname = current_user")) {
      throw database.refused(
          "doesn't exist, and its role can't create it: restore as a superuser, or create it first");
    }
    if (server.is(
        "NOT pg_has_role(datdba, 'USAGE') FROM pg_database WHERE datname = "
            + Sql.literal(database.dbname()))) {
      throw database.refused("belongs to another role: restore as its owner, or as a superuser");
    }
    server.execute("BEGIN");
    DumpedRoles.createMissing(server, dump.roles());
    List<String> granted =
        server.texts("SELECT rolname FROM pg_roles WHERE pg_has_role(oid, 'USAGE')");
    server.execute("ROLLBACK");
    requireAll(
        dump.owners(),
        granted,
        "has objects that belong to %s: create that role and grant it to the restoring role, or restore as a superuser");
  }

  private void requireAll(List<String> needed, List<String> present, String otherwise)
      throws BackupException {
    for (String name : needed) {
      if (!present.contains(name)) {
        throw database.refused(otherwise.formatted(name));
      }
    }
  }

  private boolean exists(Session server) throws BackupException {
    return server.is("true FROM pg_database WHERE datname = " + Sql.literal(database.dbname()));
  }

  /**
   * Returns {@code false} if the database is missing or empty, and throws if it has other content.
   */
  private boolean isRestored(Session server) throws BackupException {
    if (!exists(server)) {
      return false;
    }
    try (Session session = Session.open(database)) {
      String comment = session.findText("SELECT " + COMMENT).orElse("");
      boolean isMarked = comment.endsWith(mark() + session.text("SELECT " + fingerprint()));
      if (!isMarked && session.is("EXISTS (SELECT FROM %s)".formatted(Sql.RELATIONS))) {
        throw database.refused(
            (comment.contains(mark())
                    ? "may have been changed since it was restored"
                    : "is not empty")
                + ": rename it, or restore to another database");
      }
      return isMarked;
    }
  }

  /** Leaves out the outbox, because replaying its events counts as writing. */
  private String writes() {
    return WRITES.formatted(outboxOid());
  }

  private String outboxOid() {
    return outboxes().tableOids().stream().findFirst().orElse("NULL");
  }

  private String fingerprint() {
    return FINGERPRINT.formatted(writes(), outboxOid(), Sql.RELATIONS);
  }

  OutboxRestore outboxes() {
    return new OutboxRestore(job, writer());
  }

  private String mark() {
    return "Restored by Cutline from %s in backup %s. Fingerprint: "
        .formatted(database.name(), job.manifest().id());
  }

  private Database writer() {
    return database.as(
        "cutline restore " + UUID.nameUUIDFromBytes(database.dbname().getBytes(UTF_8)));
  }

  /**
   * Opens the session that a later run ends to fence this one. Keep it until the restore is done.
   */
  Session connect() throws BackupException {
    return Session.open(saved().dump() == null ? writer() : writer().maintenance());
  }

  void restore(Session server) throws BackupException, IOException, InterruptedException {
    server.execute(FENCE);
    if (!(saved().dump() instanceof Manifest.Dump dump)) {
      job.progress().accept("The server of %s is at the backup's position.".formatted(database));
      return;
    }
    job.progress().accept("Restoring %s ...".formatted(database));
    PostgresTool tool = new PostgresTool(writer(), server.version());
    DumpRestore restore =
        new DumpRestore(
            tool, database.dbname(), job.backup().file(Manifest.dumpFile(database.name())));
    if (!isRestored(server)) {
      synchronized (job) { // Databases on one server may need the same role.
        DumpedRoles.restore(server, dump.roles(), job.progress());
      }
      restore.database(!exists(server));
      restore.content(
          "DO $$ BEGIN EXECUTE format('COMMENT ON DATABASE %%I IS %%L', current_database(), concat_ws(' ', %s, '%s' || %s)); END $$;"
              .formatted(COMMENT, mark(), fingerprint()));
    }
    restore.analyze();
    job.progress().accept("Restored and analyzed %s.".formatted(database));
  }
}
