package cutline.backup;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.backup.model.BackupMethod;
import cutline.backup.model.Configuration;
import cutline.servers.KafkaCluster;
import cutline.servers.PostgresCluster;
import cutline.services.BranchService;
import cutline.services.ServiceBank;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * The bank sends through Debezium's outbox router. Branch A deletes each event in the transaction
 * that inserts it, and B keeps them. {@code -Dcutline.restores} sets the number of restores.
 */
@Tag("long")
class DebeziumIT {

  private static final BranchService.Pace NO_PAYMENTS =
      new BranchService.Pace(0, Duration.ZERO, Duration.ZERO);
  private static final List<String> BRANCHES = List.of("A", "B");
  private static final String CONNECTOR =
      """
      {"connector.class": "io.debezium.connector.postgresql.PostgresConnector", "plugin.name": "pgoutput",
       "database.hostname": "127.0.0.1", "database.port": "%s", "database.user": "app", "database.dbname": "bank",
       "database.password": "%s", "topic.prefix": "%s",
       "table.include.list": "public.outbox", "snapshot.mode": "no_data", "poll.interval.ms": "20",
       "transforms": "outbox", "transforms.outbox.type": "io.debezium.transforms.outbox.EventRouter",
       "transforms.outbox.table.field.event.key": "id", "transforms.outbox.table.field.event.payload": "amount",
       "transforms.outbox.route.by.field": "receiver", "transforms.outbox.route.topic.replacement": "transfers-${routedByValue}"}
      """;

  private enum Connector {
    PAUSED,
    RUNNING,
    STOPPED
  }

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  @AutoClose private KafkaCluster kafka;
  @AutoClose private BankServers servers;
  @AutoClose private KafkaConnect connect;
  private int starts;

  @BeforeEach
  void start() throws Exception {
    Fixture.requireClientPrograms();

    kafka = new KafkaCluster(1, "");
    connect = new KafkaConnect(kafka, directory, KafkaConnect.Release.CURRENT);
    servers = new BankServers(kafka, PostgresCluster.ARCHIVED + "wal_level = logical", "A", "B");
    for (String branch : BRANCHES) {
      server(branch).execute("ALTER ROLE app REPLICATION; ALTER ROLE backup REPLICATION");
    }
    servers.everywhere("CREATE PUBLICATION dbz_publication FOR TABLE outbox");
    Fixture.sql(
        server("A").url("bank", PostgresCluster.OWNER),
        """
        CREATE FUNCTION forget() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN DELETE FROM outbox WHERE id = NEW.id; RETURN NULL; END';
        CREATE TRIGGER forget AFTER INSERT ON outbox FOR EACH ROW EXECUTE FUNCTION forget()
        """);
    startConnectors();
  }

  @Test
  void allMoneyArrivesButOnlyWithTheCopyOfTheSlot() throws Exception {
    String source = servers.json(PostgresCluster.BACKUP);

    for (int i = 0; i < Integer.getInteger("cutline.restores", 2); i++) {
      Connector state = List.of(Connector.values()).get(i % 3);
      Backup backup =
          takeUnderLoad(
              withConnect(source), i % 2 == 0 ? BackupMethod.DUMP : BackupMethod.LSN, state);
      destroyAndRestore(backup, i % 5 == 1);
      long events = backup.manifest().connectors().getFirst().events();
      System.out.printf(
          "%s, connector %s: %d events only in the WAL%n",
          backup.manifest().method(), state, events);
      assertThat(events).isGreaterThanOrEqualTo(state == Connector.RUNNING ? 0 : 1);
      assertThat(servers.bank.audit().total()).isEqualTo(servers.bank.total());
      assertThat(settle()).isEqualTo(servers.bank.total());
    }

    String withoutSlots =
        source.replace("\"topics\"", "\"exclude\": {\"slots\": [\".*\"]}, \"topics\"");
    destroyAndRestore(takeUnderLoad(withoutSlots, BackupMethod.DUMP, Connector.STOPPED), false);
    startConnectors();
    assertThat(settle()).isLessThan(servers.bank.total());
  }

  private String withConnect(String json) {
    String entry =
        "'connect': {'url': '%s', 'settings': {'.*': {'database.password': '%s'}}}, 'topics'"
            .formatted(connect.url(), PostgresCluster.PASSWORD);
    return json.replace("\"topics\"", entry.replace('\'', '"'));
  }

  private Backup takeUnderLoad(String json, BackupMethod method, Connector state) throws Exception {
    try (var _ = run(BankServers.CALM)) {
      awaitMore("SELECT count(*) FROM received");
      if (state == Connector.PAUSED) {
        connect.names().forEach(name -> connect.call("PUT", name + "/pause", ""));
      } else if (state == Connector.STOPPED) {
        stopConnectors();
      }
      awaitMore("SELECT count(*) FROM outbox");
      Backup backup = Backup.take(Configuration.parse(json), directory, method, _ -> {});

      awaitMore("SELECT count(*) FROM outbox");
      return backup;
    }
  }

  /** Follows the runbook. If Kafka survives, so do the connectors' offsets. */
  private void destroyAndRestore(Backup backup, boolean losesKafka) throws Exception {
    stopConnectors();
    if (losesKafka) {
      connect.close();
      kafka.wipe();
      connect = new KafkaConnect(kafka, directory, KafkaConnect.Release.CURRENT);
    } else {
      connect.deleteAll();
      try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.address()))) {
        admin.deleteTopics(BRANCHES.stream().map(ServiceBank::topic).toList()).all().get();
        Fixture.until(() ->
            admin.listTopics().names().get().stream()
                .noneMatch(topic -> topic.startsWith("transfers")));
      }
    }
    for (String branch : BRANCHES) {
      if (backup.manifest().method() == BackupMethod.DUMP) {
        server(branch).execute("DROP DATABASE bank WITH (FORCE)");
      } else {
        server(branch).recover(WalPositionIT.position(backup, branch).postgresql());
      }
    }
    backup.restore(
        Configuration.parse(withConnect(servers.json(PostgresCluster.SUPERUSER))),
        Trust.SIGNED,
        _ -> {});
  }

  /**
   * Returns the money in accounts and in Kafka, after Debezium has published all that it ever will.
   */
  private long settle() throws Exception {
    String last = UUID.randomUUID().toString();
    for (String branch : BRANCHES) { // Enough empty transfers to end every partition.
      Fixture.sql(
          server(branch).url("bank", PostgresCluster.OWNER),
          "INSERT INTO outbox SELECT '%s' || gen_random_uuid(), '%s', 0 FROM generate_series(1, 30); DELETE FROM outbox"
              .formatted(last, branch.equals("A") ? "B" : "A"));
    }
    try (var _ = run(NO_PAYMENTS)) {
      Fixture.until(() ->
          servers
              .everywhere("SELECT count(*) FROM received WHERE id ^@ '%s'".formatted(last))
              .equals(List.of("30", "30")));
    }
    return servers.bank.audit().total();
  }

  private void startConnectors() {
    starts++;
    for (String branch : BRANCHES) {
      connect.call(
          "PUT",
          name(branch) + "/config",
          CONNECTOR.formatted(server(branch).port(), PostgresCluster.PASSWORD, branch));
    }
    awaitActiveSlots(BRANCHES.size());
  }

  private void stopConnectors() {
    connect.stopAll();
    awaitActiveSlots(0);
  }

  private void awaitActiveSlots(int count) {
    Fixture.until(() ->
        servers
                .everywhere(
                    "SELECT slot_name FROM pg_replication_slots WHERE active AND confirmed_flush_lsn IS NOT NULL")
                .size()
            == count);
  }

  /** Waits until a count in branch B has grown. */
  private void awaitMore(String count) throws Exception {
    long before = Long.parseLong(servers.everywhere(count).getLast());
    Fixture.until(() -> Long.parseLong(servers.everywhere(count).getLast()) > before + 20);
  }

  private ServiceBank.Running run(BranchService.Pace pace) {
    return new ServiceBank.Running(
        BRANCHES.stream().map(name -> new BranchService(servers.bank, name, pace, false)).toList());
  }

  private PostgresCluster server(String branch) {
    return requireNonNull(servers.servers.get(branch));
  }

  /** A connector with a new name has no offsets. */
  private String name(String branch) {
    return branch + starts;
  }
}
