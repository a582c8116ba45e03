package cutline.backup.postgres;

import cutline.backup.model.BackupException;
import cutline.backup.model.Configuration;
import cutline.backup.model.Database;
import cutline.backup.model.Manifest;
import cutline.backup.model.Pin;
import cutline.backup.text.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What a database contains, and why it can't be backed up. Each query returns refusals. */
public record DatabaseSurvey(
    Database database,
    String server,
    String origin,
    Manifest.@Nullable Outbox outbox,
    int version,
    int tables,
    int brakedTables,
    List<String> refusals) {

  private static final int MIN_VERSION = 14;

  private static final String TABLES =
      """
      SELECT count(*) AS total, count(t.oid) AS braked FROM %s LEFT JOIN pg_trigger t ON tgrelid = c.oid AND tgname = 'cutline_brake'
      WHERE relkind IN ('r', 'p')
      """
          .formatted(Sql.RELATIONS);

  /** A new, empty database at the same address must not make {@code --keep} delete good backups. */
  private static final String IDENTITY =
      "SELECT system_identifier || ' ' || oid FROM pg_control_system(), pg_database WHERE datname = current_database()";

  private static final String FOR_DUMPS =
      """
      SELECT 'doesn''t let its role read ' || min(oid::regclass::text) || ': run GRANT pg_read_all_data TO ' || quote_ident(current_user)
        FROM %1$s WHERE relkind IN ('r', 'p', 'S')
        AND NOT (has_table_privilege(oid, 'SELECT') AND has_schema_privilege(relnamespace, 'USAGE'));
      SELECT 'hides rows of ' || min(oid::regclass::text) || ' from its role: run ALTER ROLE ' || quote_ident(current_user) || ' BYPASSRLS'
        FROM %1$s WHERE row_security_active(oid);
      SELECT 'doesn''t let its role read large objects: run ALTER ROLE ' || quote_ident(session_user) || ' SET lo_compat_privileges = on'
        FROM pg_largeobject_metadata WHERE NOT current_setting('lo_compat_privileges')::boolean AND NOT pg_has_role(lomowner, 'USAGE')
        AND NOT EXISTS (SELECT FROM aclexplode(lomacl) WHERE privilege_type = 'SELECT' AND (grantee = 0 OR pg_has_role(grantee, 'USAGE'))) LIMIT 1;
      SELECT 'has subscriptions or user mappings, which pg_dump would leave out: back it up as a superuser'
        FROM pg_roles WHERE rolname = current_user AND NOT rolsuper AND (EXISTS (SELECT FROM pg_user_mappings WHERE umoptions IS NULL)
        OR EXISTS (SELECT FROM pg_subscription s JOIN pg_database d ON d.oid = s.subdbid WHERE datname = current_database()));
      SELECT 'isn''t in UTF-8, so its roles and settings must be ASCII: rename them, or use --pin lsn'
        FROM pg_database d WHERE datname = current_database() AND getdatabaseencoding() <> 'UTF8'
        AND concat(datdba::regrole, datacl, ARRAY(SELECT DISTINCT refobjid::regrole FROM pg_shdepend WHERE dbid = d.oid),
          ARRAY(SELECT setconfig::text FROM pg_db_role_setting WHERE setdatabase = d.oid)) ~ '[^[:ascii:]]';
      SELECT 'stores transaction ids in ' || min(c.oid::regclass || '.' || attname) || ', which mean nothing in a restored dump: use --pin lsn'
        FROM %1$s JOIN pg_attribute ON attrelid = c.oid LEFT JOIN pg_attrdef d ON (adrelid, adnum) = (attrelid, attnum)
        WHERE relkind IN ('r', 'p') AND (atttypid = 'xid8'::regtype OR substring(adbin::text FROM ':funcid ('
          || 'txid_current'::regproc::oid || '|' || 'pg_current_xact_id'::regproc::oid || ') ') IS NOT NULL)
      """
          .formatted(Sql.RELATIONS);

  private static final String FOR_LOG_POSITIONS =
      """
      SELECT 'doesn''t archive its log, which --pin lsn needs: set archive_mode and archive_command'
        WHERE current_setting('archive_mode') = 'off'
        OR concat(current_setting('archive_command'), current_setting('archive_library', true)) = '';
      SELECT 'fails to archive ' || last_failed_wal || ': check archive_command'
        FROM pg_stat_archiver WHERE last_failed_time > coalesce(last_archived_time, '-infinity');
      SELECT 'doesn''t let its role finish a log segment: run GRANT EXECUTE ON FUNCTION pg_switch_wal TO ' || quote_ident(current_user)
        WHERE NOT has_function_privilege('pg_switch_wal()', 'EXECUTE')
      """;

  public static DatabaseSurvey of(Database database, Configuration configuration, Pin pin)
      throws BackupException, InterruptedException {
    Connections.refusePooler(database);
    try (Session session = Session.open(database)) {
      int version = session.version();
      if (version < MIN_VERSION) {
        throw database.refused(
            "runs PostgreSQL %d: upgrade to %d or later".formatted(version, MIN_VERSION));
      }
      // On a standby, rows can appear although the snapshot stays the same.
      if (session.is("pg_is_in_recovery()")) {
        throw database.refused("is a standby: connect to the primary");
      }
      if (pin == Pin.DUMP) {
        new PostgresTool(database, version).path("pg_dump");
      }
      List<String> refusals = new ArrayList<>();
      for (Row row : session.rows(pin == Pin.DUMP ? FOR_DUMPS : FOR_LOG_POSITIONS)) {
        Optional.ofNullable(row.onlyValue()).ifPresent(refusals::add);
      }
      Manifest.Outbox outbox = configuration.outboxes().get(database.name());
      refusals.replaceAll(why -> database + " " + why);
      Row tables = session.row(TABLES);
      return new DatabaseSurvey(
          database,
          session.text(Session.SERVER),
          database.address() + " " + session.text(IDENTITY),
          outbox,
          version,
          tables.integer("total"),
          tables.integer("braked"),
          refusals);
    }
  }

  public String finding() {
    return "%s: PostgreSQL %d, %s, %s%s"
        .formatted(
            database,
            version,
            Words.count(tables, "table"),
            brakedTables == 0 ? "no brake" : "brake on " + brakedTables,
            outbox == null ? "" : ", Debezium outbox " + outbox.table());
  }
}
