package cutline.backup.debezium;

import cutline.backup.model.BackupException;
import cutline.backup.model.Configuration;
import cutline.backup.model.Exclusions;
import cutline.backup.model.SavedConnector;
import cutline.backup.model.SavedConnector.Table;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.Sql;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.PatternSyntaxException;

/**
 * Finds a connector's outboxes, or the reason why a restore would lose some of what it publishes. A
 * restore replays only inserts. That is enough for the outbox router, which ignores all else.
 */
record ConnectorPreflight(Connector connector, Session session) {

  static final String OR_LEAVE_OUT =
      ", or leave the connector out with \"exclude\": {\"connectors\": [...]}";

  private static final String LOGGED_TABLES =
      """
      SELECT nspname AS schemaname, relname AS tablename
      FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace
      WHERE relkind = 'r' AND relpersistence = 'p' AND nspname !~ '^(pg_|information_schema$)'
      ORDER BY 1, 2
      """;

  private static final String PUBLISHED_TABLES =
      "SELECT schemaname, tablename FROM pg_publication_tables WHERE pubname = %s ORDER BY 1, 2";

  SavedConnector run(String version) throws BackupException {
    requireOutboxSettings();
    Slots.Slot slot = usableSlot();
    List<Table> outboxes;
    try {
      outboxes = outboxes(slot);
    } catch (PatternSyntaxException e) {
      throw refused(
          "has the filter %s, which Cutline can't read: write it as a regular expression"
              .formatted(e.getPattern()));
    }
    List<Table> heartbeatTables =
        tables(LOGGED_TABLES).stream()
            .filter(table -> connector.heartbeatMentions(table.name()))
            .toList();

    Map<String, String> settings = new TreeMap<>(connector.settings());
    List<String> withheld =
        settings.entrySet().stream()
            .filter(ConnectorPreflight::isWithheld)
            .map(Map.Entry::getKey)
            .toList();
    withheld.forEach(settings::remove);
    return new SavedConnector(
        connector.name(),
        session.database().name(),
        version,
        slot.name(),
        slot.plugin(),
        outboxes,
        heartbeatTables,
        settings,
        withheld,
        0);
  }

  /** Throws if the configuration leaves out a table that the connector's events are replayed to. */
  static void requireInside(SavedConnector saved, Configuration configuration)
      throws BackupException {
    Exclusions excluded = configuration.dumpOptions(saved.database()).exclude();
    for (Table table : saved.outboxes()) {
      if (excluded.hasTable(table.schema(), table.name())) {
        throw BackupException.refused(
            "%s is an outbox of connector %s: remove it from the \"exclude\" of database %s"
                .formatted(table, saved.name(), saved.database()));
      }
    }
  }

  /** With its old brokers, the connector of a rehearsal would publish to production. */
  private static boolean isWithheld(Map.Entry<String, String> setting) {
    return Secrets.isSecret(setting.getKey(), setting.getValue())
        || setting.getKey().endsWith(".override.bootstrap.servers");
  }

  private void requireOutboxSettings() throws BackupException {
    if (!connector.hasRouter()) {
      throw refused(
          "is plain change data capture, whose updates and deletes a restore would lose: use "
              + Connector.ROUTER);
    }
    if (connector.routesMessages()) {
      throw refused("publishes logical messages, which a restore would lose: use an outbox table");
    }
    if (connector.isExactlyOnce()) {
      throw refused(
          "promises exactly-once delivery, but a restore publishes some events again: if its consumers recognize duplicates, remove exactly.once.support and transaction.boundary");
    }
  }

  private Slots.Slot usableSlot() throws BackupException {
    return new Slots(session)
        .find(connector.slot())
        .filter(slot -> slot.dbname().equals(session.database().dbname()) && !slot.isLost())
        .orElseThrow(() ->
            refused(
                "has no usable slot %s in %s: get it running"
                    .formatted(connector.slot(), session.database())));
  }

  private List<Table> outboxes(Slots.Slot slot) throws BackupException {
    boolean hasPublication = slot.plugin().equals(PgOutput.PLUGIN);
    String query =
        hasPublication
            ? PUBLISHED_TABLES.formatted(Sql.literal(connector.publication()))
            : LOGGED_TABLES;
    List<Table> outboxes = new ArrayList<>();
    for (Table table : tables(query).stream().filter(connector::captures).toList()) {
      OutboxTable candidate = OutboxTable.read(session, table);
      if (isRouted(candidate)) {
        candidate.requireReplayable(session);
        outboxes.add(table);
      } else if (!connector.isHousekeeping(table)) {
        throw refused(
            "captures %s, but doesn't route it as an outbox, so a restore would lose its changes: name only outboxes in table.include.list"
                .formatted(table));
      }
    }
    if (outboxes.isEmpty()) {
      throw refused(
          "captures no outbox in %s: check table.include.list%s"
              .formatted(
                  session.database(),
                  hasPublication ? " and the publication " + connector.publication() : ""));
    }
    return outboxes;
  }

  private boolean isRouted(OutboxTable candidate) {
    return connector
        .router(candidate.table())
        .filter(router -> candidate.has(router.idColumn()) && candidate.has(router.payloadColumn()))
        .isPresent();
  }

  private List<Table> tables(String query) throws BackupException {
    return session.rows(query).stream()
        .map(row -> new Table(row.text("schemaname"), row.text("tablename")))
        .toList();
  }

  private BackupException refused(String why) {
    return BackupException.refused(connector + " " + why + OR_LEAVE_OUT);
  }
}
