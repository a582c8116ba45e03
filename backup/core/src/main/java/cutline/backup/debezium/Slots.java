package cutline.backup.debezium;

import cutline.backup.model.BackupException;
import cutline.backup.model.Database;
import cutline.backup.postgres.Row;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.Sql;
import cutline.backup.text.Words;
import java.util.List;
import java.util.Optional;

/** The replication slots of a server. */
record Slots(Session session) {

  /** {@code dbname} and {@code plugin} are empty for a physical slot. */
  record Slot(String name, String dbname, String plugin, boolean isActive, boolean isLost) {}

  private static final int FAILOVER_VERSION = 17;

  private static final String ALL =
      """
      SELECT slot_name, database, plugin, active, wal_status IS NOT DISTINCT FROM 'lost' AS lost
      FROM pg_replication_slots WHERE NOT temporary ORDER BY slot_name
      """;

  private static final String SPARE =
      """
      SELECT current_setting('max_replication_slots')::integer - count(*) AS spare
      FROM pg_replication_slots
      """;

  private static final String MAY_CREATE =
      """
      rolsuper OR rolreplication OR pg_has_role(to_regrole('rds_replication'), 'USAGE')
      FROM pg_roles WHERE rolname = current_user
      """;

  private static final String DROP =
      """
      SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots
      WHERE slot_name = %s AND database = current_database()
      """;

  List<Slot> all() throws BackupException {
    return session.rows(ALL).stream().map(Slots::slot).toList();
  }

  private static Slot slot(Row row) {
    return new Slot(
        row.text("slot_name"),
        row.findText("database").orElse(""),
        row.findText("plugin").orElse(""),
        row.is("active"),
        row.is("lost"));
  }

  Optional<Slot> find(String name) throws BackupException {
    return all().stream().filter(slot -> slot.name().equals(name)).findFirst();
  }

  /** Creates a slot at the end of the WAL, in place of this database's slot of the same name. */
  void recreate(String name, String plugin, boolean survivesFailover) throws BackupException {
    String option =
        survivesFailover && session.version() >= FAILOVER_VERSION ? ", failover => true" : "";
    session.execute(DROP.formatted(Sql.literal(name)));
    session.execute(
        "SELECT pg_create_logical_replication_slot(%s, %s%s)"
            .formatted(Sql.literal(name), Sql.literal(plugin), option));
  }

  /**
   * Throws if the server can't have a slot with this plug-in. Only a superuser can try to load it.
   */
  void requireDecoding(String plugin) throws BackupException {
    if (!session.is("current_setting('wal_level') = 'logical'")) {
      throw session.database().refused("can't have a slot for Debezium: set wal_level = logical");
    }
    if (session.is("current_setting('is_superuser')::boolean")) {
      try {
        session.execute("LOAD " + Sql.literal(plugin));
      } catch (BackupException e) {
        throw BackupException.refused(
            "%s: install the plug-in %s on its server".formatted(e.getMessage(), plugin));
      }
    }
  }

  /** Throws unless this session's role can create so many more slots. */
  void requireSpare(int count) throws BackupException {
    Database database = session.database();
    if (!session.is(MAY_CREATE)) {
      throw database.refused(
          "doesn't let its role create a slot: run ALTER ROLE %s REPLICATION"
              .formatted(session.text("SELECT quote_ident(current_user)")));
    }
    if (session.row(SPARE).integer("spare") < count) {
      throw database.refused(
          "needs %s on its server: raise max_replication_slots"
              .formatted(Words.count(count, "spare replication slot")));
    }
  }
}
