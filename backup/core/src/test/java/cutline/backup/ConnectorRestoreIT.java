package cutline.backup;

import static cutline.servers.PostgresCluster.BACKUP;
import static cutline.servers.PostgresCluster.SUPERUSER;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.backup.model.BackupMethod;
import cutline.backup.model.SavedConnector;
import cutline.testing.Prerequisite;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Restores with a real Kafka Connect. Each backup has events that exist only in the WAL. */
@Tag("long")
class ConnectorRestoreIT {

  private static final List<String> DATABASES = List.of("orders", "payments", "shipping");
  private static final String LAST_WORDS = "Before you start the application";
  private static final String PATIENT = ", 'timeoutSeconds': " + Fixture.TIMEOUT.toSeconds();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  private final List<String> said = new CopyOnWriteArrayList<>();
  private final List<String> sent = new ArrayList<>();

  @BeforeEach
  void requirePrograms() {
    OutboxServers.requireDecoderbufs();
    Prerequisite.program("curl", "curl");
    Prerequisite.program("jq", "jq");
  }

  @Test
  void everyEventArrivesOnSurvivingAndOnNewServers() throws Exception {
    assertEveryEventArrives(KafkaConnect.Release.CURRENT);
  }

  @Test
  @Tag("endurance")
  void everyEventArrivesWithAnOldRelease() throws Exception {
    assertEveryEventArrives(KafkaConnect.Release.OLD);
  }

  private void assertEveryEventArrives(KafkaConnect.Release release) throws Exception {
    Backup backup;
    List<String> saved;
    try (OutboxServers old = new OutboxServers(directory, release)) {
      startShop(old);
      Fixture.until(() -> old.connect.call("GET", "payments/offsets", "").contains("lsn"));
      assertThat(
              Check.of(old.configuration(BACKUP, DATABASES, "", ""), BackupMethod.DUMP).failures())
          .isEmpty();
      // This fills Debezium's cache of column types, which connectors share without a lock.
      sent.add(old.send("payments", "outbox", "alone"));
      Fixture.until(() -> old.published().containsAll(sent));
      sendEverywhere(old, "published");
      Fixture.until(() -> old.published().containsAll(sent));
      Fixture.until(() -> old.connect.call("GET", "orders/offsets", "").contains("lsn"));
      old.connect.stopAll();
      old.awaitStreaming(0);
      sendEverywhere(old, "first");
      sendEverywhere(old, "it's the \"second\"\n\\ é");
      backup =
          Backup.take(
              old.configuration(BACKUP, DATABASES, "", ""),
              directory,
              BackupMethod.DUMP,
              said::add);
      saved = List.copyOf(sent);
      assertThat(backup.manifest().connectors())
          .extracting(SavedConnector::plugin)
          .containsExactly("pgoutput", "decoderbufs", "decoderbufs", "pgoutput");
      assertThat(backup.manifest().connectors())
          .extracting(SavedConnector::version)
          .containsOnly(release.debezium);

      for (String database : DATABASES) {
        old.postgres.execute("DROP DATABASE %s WITH (FORCE)".formatted(database));
      }
      old.deleteTopic();
      assertThatThrownBy(() -> restore(backup, old, ""))
          .hasMessageContainingAll("backups leave out", "database.password");
      assertThatThrownBy(() -> restore(backup, old, OutboxServers.PASSWORD_SETTING))
          .hasMessageContaining("-X DELETE %s/connectors/orders/offsets", old.connect.url())
          .satisfies(e -> runCommandsFor("orders", e));
      assertThat(old.connect.names()).doesNotContain("orders");
      old.deleteConnectors();
      assertRestoresExactly(backup, old, saved);
      Child.shell(
          Child.commands("debezium.md", "### If you deleted a connector without its offsets")
              .replace("http://connect:8083", old.connect.url())
              .replace("orders-outbox-restored-d95e0ff0", restoredName(old, "payments"))
              .replace("orders-outbox", "payments"),
          directory);
      assertHasNoOffsets(old, "orders");
      assertHasNoOffsets(old, "payments");
    }
    try (OutboxServers fresh = new OutboxServers(directory, release)) {
      assertRestoresExactly(backup, fresh, saved);
    }
    assertThat(said + backup.manifest().json()).doesNotContain(OutboxServers.CONNECTOR_PASSWORD);
  }

  private void runCommandsFor(String connector, Throwable refusal) throws Exception {
    for (String line : requireNonNull(refusal.getMessage()).lines().toList()) {
      if (line.startsWith("connector %s ".formatted(connector))) {
        Child.shell(line.substring(line.indexOf('"') + 1, line.lastIndexOf('"')), directory);
      }
    }
  }

  private static String restoredName(OutboxServers servers, String name) {
    return servers.connect.names().stream()
        .filter(each -> each.startsWith(name + "-"))
        .findFirst()
        .orElseThrow();
  }

  private static void assertHasNoOffsets(OutboxServers servers, String name) {
    servers.connect.createStopped(name, servers.settings(name, name, Map.of()));
    assertThat(servers.connect.call("GET", name + "/offsets", "")).doesNotContain("lsn");
  }

  /** Shipping has two slots, one of them with two outboxes. Orders has a heartbeat table. */
  private void startShop(OutboxServers servers) throws Exception {
    servers.createRolesAndTopic();
    servers.createDatabase("orders", "outbox");
    servers.createDatabase("payments", "outbox");
    servers.createDatabase("shipping", "outbox", "parcels", "returns");
    servers.sql(
        "orders",
        "CREATE PUBLICATION dbz_publication FOR TABLE outbox; CREATE TABLE pulse (at timestamp); GRANT INSERT ON pulse TO debezium");
    servers.sql("shipping", "CREATE PUBLICATION dbz_publication FOR TABLE outbox, parcels");
    sent.add("payments.outbox: in the initial snapshot");
    servers.sql(
        "payments",
        "INSERT INTO outbox VALUES (0, 'events', 'key', '%s')".formatted(sent.getLast()));
    var heartbeat =
        Map.of(
            "plugin.name",
            "pgoutput",
            "heartbeat.interval.ms",
            "1000",
            "heartbeat.action.query",
            "INSERT INTO pulse VALUES (now())");
    var json = Map.of("header.converter", "org.apache.kafka.connect.json.JsonConverter");
    var two =
        Map.of("plugin.name", "pgoutput", "table.include.list", "public.outbox, public.par.*");
    servers.connect.put("orders", servers.settings("orders", "orders", heartbeat));
    servers.connect.put("payments", servers.settings("payments", "payments", json));
    servers.connect.put("shipping", servers.settings("shipping", "shipping", two));
    servers.connect.put(
        "returns",
        servers.settings("shipping", "returns", Map.of("table.include.list", "public.returns")));
    servers.awaitStreaming(4);
  }

  private void sendEverywhere(OutboxServers servers, String text) throws Exception {
    for (String database : DATABASES) {
      sent.add(servers.send(database, "outbox", text));
    }
    sent.add(servers.send("shipping", "parcels", text));
    sent.add(servers.send("shipping", "returns", text));
  }

  private void assertRestoresExactly(Backup backup, OutboxServers servers, List<String> saved)
      throws Exception {
    said.addAll(
        Fixture.restoreUntil(
            LAST_WORDS,
            backup,
            servers.configuration(SUPERUSER, DATABASES, OutboxServers.PASSWORD_SETTING, PATIENT)));
    assertThat(byOutbox(servers.published())).isEqualTo(byOutbox(saved));
    assertThat(restore(backup, servers, OutboxServers.PASSWORD_SETTING))
        .anyMatch(note -> note.contains("no offsets left for orders, payments"))
        .filteredOn(note -> note.contains("weren't compared"))
        .singleElement()
        .asString()
        .containsSubsequence("database orders", "heartbeats");
    assertThat(byOutbox(servers.published())).isEqualTo(byOutbox(saved));
    assertThat(servers.connect.names()).hasSize(4);
    assertThat(servers.sql("shipping", "TABLE outbox UNION TABLE parcels UNION TABLE returns"))
        .isEmpty();
    sendEverywhere(servers, "after the restore");
    Fixture.until(() -> servers.published().containsAll(sent));
  }

  private static Map<String, List<String>> byOutbox(List<String> payloads) {
    return payloads.stream()
        .collect(Collectors.groupingBy(each -> each.substring(0, each.indexOf(':'))));
  }

  private List<String> restore(Backup backup, OutboxServers servers, String inConnect)
      throws Exception {
    return restore(backup, servers, inConnect, PATIENT);
  }

  private List<String> restore(Backup backup, OutboxServers servers, String inConnect, String more)
      throws Exception {
    List<String> databases = List.copyOf(backup.manifest().databases().keySet());
    return backup.restore(
        servers.configuration(SUPERUSER, databases, inConnect, more), Trust.SIGNED, said::add);
  }

  @Test
  void aConnectorThatSkipsEventsIsReportedAndTheRemedyWorks() throws Exception {
    try (OutboxServers servers = new OutboxServers(directory, KafkaConnect.Release.CURRENT)) {
      servers.createRolesAndTopic();
      servers.createDatabase("orders", "outbox");
      Map<String, String> usual = servers.settings("orders", "orders", Map.of());
      servers.connect.put("orders", usual);
      servers.awaitStreaming(1);
      servers.connect.stopAll();
      servers.awaitStreaming(0);
      sent.add(servers.send("orders", "outbox", "first"));
      sent.add(servers.send("orders", "outbox", "second"));
      Backup backup =
          Backup.take(
              servers.configuration(BACKUP, List.of("orders"), "", ""),
              directory,
              BackupMethod.DUMP,
              said::add);
      servers.deleteConnectors();
      servers.postgres.execute("DROP DATABASE orders WITH (FORCE)");
      String operator = ", 'operator': true";

      assertThatThrownBy(() ->
              restore(
                  backup, servers, ", 'settings': {'orders': {'database.password': 'mistyped'}}"))
          .hasMessageContainingAll("rejects connector orders", "can log in")
          .hasMessageNotContaining("mistyped");

      // The operator deploys the usual settings.
      servers.connect.put("orders", usual);
      servers.awaitStreaming(1);
      assertThatThrownBy(() -> restore(backup, servers, operator))
          .hasMessageContainingAll(
              "skips the replayed events", "snapshot.mode is initial", "delete the connector");
      servers.deleteConnectors();

      // The settings are right, but something else has moved the slot past the events.
      Map<String, String> printed = printedSettings(backup, servers);
      Fixture.sql(
          servers.postgres.url("orders", SUPERUSER),
          "SELECT pg_replication_slot_advance('orders', pg_current_wal_lsn())");
      servers.connect.put(requireNonNull(printed.get("name")), printed);
      servers.awaitStreaming(1);
      assertThatThrownBy(() -> restore(backup, servers, operator, ", 'timeoutSeconds': 2"))
          .hasMessageContainingAll("has skipped 2 of 2 replayed events", "delete the connector");
      String accepted = operator + ", 'acceptMissing': {'orders': 2}";
      assertThat(restore(backup, servers, accepted, ", 'timeoutSeconds': 1"))
          .anyMatch(note -> note.endsWith("has skipped 2 of 2 replayed events (id 1, 2)"));
      servers.deleteConnectors();
      servers.postgres.execute("DROP DATABASE orders WITH (FORCE)");

      printed = printedSettings(backup, servers);
      servers.connect.put(requireNonNull(printed.get("name")), printed);
      said.addAll(
          Fixture.restoreUntil(
              LAST_WORDS,
              backup,
              servers.configuration(SUPERUSER, List.of("orders"), operator, PATIENT)));
      assertThat(servers.published()).isEqualTo(sent);
      assertThat(said.toString()).doesNotContain(OutboxServers.CONNECTOR_PASSWORD);

      // Another replay must not follow what a deleted connector has published.
      servers.deleteConnectors();
      assertThatThrownBy(() -> restore(backup, servers, operator))
          .hasMessageContaining("is not empty");
      servers.connect.put(requireNonNull(printed.get("name")), printed);
      servers.deleteTopic();
      assertThatThrownBy(() -> restore(backup, servers, operator))
          .hasMessageContaining("the topics have to be restored first");
    }
  }

  private Map<String, String> printedSettings(Backup backup, OutboxServers servers) {
    assertThatThrownBy(
            () -> restore(backup, servers, ", 'operator': true" + OutboxServers.PASSWORD_SETTING))
        .hasMessageContaining("isn't finished");
    assertThat(servers.connect.names()).isEmpty();
    Map<String, String> settings =
        JsonMapper.shared().readerForMapOf(String.class).readValue(said.getLast());
    settings.put("database.password", OutboxServers.CONNECTOR_PASSWORD);
    return settings;
  }
}
