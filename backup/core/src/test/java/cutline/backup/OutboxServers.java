package cutline.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import cutline.backup.kafka.Kafka;
import cutline.backup.kafka.PartitionReader;
import cutline.backup.model.BackupException;
import cutline.backup.model.Configuration;
import cutline.backup.postgres.Sql;
import cutline.servers.KafkaCluster;
import cutline.servers.PostgresCluster;
import cutline.testing.Prerequisite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;

/** PostgreSQL, Kafka and Kafka Connect, for databases whose outboxes feed the topic "events". */
final class OutboxServers implements AutoCloseable {

  static final String TOPIC = "outbox.event.events";
  static final String CONNECTOR_PASSWORD = "only-for-debezium";
  static final String PASSWORD_SETTING =
      ", 'settings': {'.*': {'database.password': '%s'}}".formatted(CONNECTOR_PASSWORD);

  final KafkaCluster kafka = new KafkaCluster(1, "auto.create.topics.enable=true");
  final PostgresCluster postgres = new PostgresCluster("wal_level = logical\nfsync = off");
  final KafkaConnect connect;
  private final Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.address()));

  OutboxServers(Path directory, KafkaConnect.Release release) throws Exception {
    connect = new KafkaConnect(kafka, Files.createTempDirectory(directory, "connect"), release);
  }

  static void requireDecoderbufs() {
    Fixture.requireClientPrograms();
    Path plugin = PostgresCluster.installed().orElseThrow().resolveSibling("lib/decoderbufs.so");
    Prerequisite.require(Files.exists(plugin), "postgresql-*-decoderbufs");
  }

  /** Creates what a source has, and new servers lack. */
  void createRolesAndTopic() throws Exception {
    postgres.execute(
        "ALTER ROLE backup REPLICATION; CREATE ROLE debezium LOGIN REPLICATION PASSWORD '%s'"
            .formatted(CONNECTOR_PASSWORD));
    admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1))).all().get();
  }

  /** All outboxes count their ids from 1, so an id alone doesn't identify an event. */
  void createDatabase(String database, String... outboxes) throws Exception {
    postgres.create(database);
    for (String outbox : outboxes) {
      sql(
          database,
          """
          CREATE TABLE %1$s (id bigserial PRIMARY KEY, aggregatetype text, aggregateid text, payload text);
          GRANT SELECT ON %1$s TO debezium
          """
              .formatted(outbox));
    }
  }

  Map<String, String> settings(String database, String slot, Map<String, String> more) {
    Map<String, String> settings = KafkaConnect.usualSettings(postgres, database);
    settings.putAll(Map.of("database.user", "debezium", "database.password", CONNECTOR_PASSWORD));
    settings.putAll(Map.of("slot.name", slot, "topic.prefix", slot));
    settings.putAll(more);
    return settings;
  }

  /** Inserts an event and deletes it, so that it exists only in the WAL. Returns its payload. */
  String send(String database, String outbox, String text) throws Exception {
    String payload = "%s.%s: %s".formatted(database, outbox, text);
    sql(
        database,
        "INSERT INTO %1$s VALUES (DEFAULT, 'events', 'key', %2$s); DELETE FROM %1$s"
            .formatted(outbox, Sql.literal(payload)));
    return payload;
  }

  List<String> sql(String database, String sql) throws Exception {
    return Fixture.sql(postgres.url(database, PostgresCluster.OWNER), sql);
  }

  void awaitStreaming(int connectors) {
    Fixture.until(() ->
        Fixture.sql(
                    postgres.url("postgres", PostgresCluster.SUPERUSER),
                    "SELECT pid FROM pg_stat_replication WHERE state <> 'startup'")
                .size()
            == connectors);
  }

  void deleteConnectors() {
    connect.deleteAll();
    awaitStreaming(0);
  }

  void deleteTopic() throws Exception {
    admin.deleteTopics(List.of(TOPIC)).all().get();
    Fixture.until(() -> !admin.listTopics().names().get().contains(TOPIC));
  }

  Configuration configuration(String role, List<String> databases, String inConnect, String more)
      throws BackupException {
    Map<String, String> urls = new TreeMap<>();
    databases.forEach(database -> urls.put(database, postgres.url(database, role)));
    return Configuration.parse(
        Fixture.json(
            urls,
            ", 'kafka': {'bootstrap.servers': '%s'}, 'topics': ['%s'], 'connect': {'url': '%s'%s}%s"
                .formatted(kafka.address(), TOPIC, connect.url(), inConnect, more)));
  }

  /** Returns the payloads in Kafka, as a consumer that recognizes duplicates sees them. */
  List<String> published() throws Exception {
    TopicPartition partition = new TopicPartition(TOPIC, 0);
    Set<String> payloads = new LinkedHashSet<>();
    try (Kafka client = new Kafka(configuration(PostgresCluster.BACKUP, List.of("any"), "", ""));
        PartitionReader reader = new PartitionReader(client)) {
      reader.open(
          partition, 0, requireNonNull(client.highWatermarks(List.of(partition)).get(partition)));
      for (var record = reader.next(); record != null; record = reader.next()) {
        payloads.add(new String(record.value(), UTF_8));
      }
    }
    return List.copyOf(payloads);
  }

  @Override
  public void close() throws IOException {
    admin.close(Duration.ZERO);
    connect.close();
    kafka.close();
    postgres.close();
  }
}
