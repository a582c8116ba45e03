package cutline.backup;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.backup.kafka.Kafka;
import cutline.backup.kafka.PartitionReader;
import cutline.backup.model.BackupMethod;
import cutline.backup.model.Configuration;
import cutline.servers.KafkaCluster;
import cutline.servers.Ports;
import cutline.servers.PostgresCluster;
import cutline.testing.Prerequisite;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Backs up {@code examples/shop} under load, destroys its servers, and restores it, alternating
 * between dumps and WAL positions. {@code -Dcutline.restores} sets how often.
 */
@Tag("long")
class ShopIT {

  private static final Path SHOP = Path.of("../../examples/shop");
  private static final List<String> SERVICES = List.of("orders", "payments", "shipping");
  private static final String PYTHON = "/usr/bin/python3";

  private final Map<String, PostgresCluster> servers = new TreeMap<>();
  private final Map<String, Child> services = new TreeMap<>();
  private final int port = Ports.free();
  @AutoClose private final HttpClient http = HttpClient.newHttpClient();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  @Test
  void everyRestoredOrderIsPaidAndShippedOnce() throws Exception {
    Fixture.requireClientPrograms();
    Prerequisite.require(
        new ProcessBuilder("sh", "-c", PYTHON + " -c 'import confluent_kafka, psycopg2'")
                .start()
                .waitFor()
            == 0,
        "python3-confluent-kafka python3-psycopg2");
    new Child(
            PostgresCluster.program(
                    List.of(
                        "../../mvnw",
                        "-B",
                        "-q",
                        "-Dmaven.test.skip",
                        "-f",
                        SHOP.toString(),
                        "package"))
                .start())
        .assertSucceeds();
    try (KafkaCluster kafka = new KafkaCluster(1, "")) {
      for (String service : SERVICES) {
        replaceServer(service).create(service);
      }
      start(kafka);
      for (int i = 0; i < Integer.getInteger("cutline.restores", 1); i++) {
        Backup backup = takeUnderLoad(kafka, i % 2 == 0 ? BackupMethod.DUMP : BackupMethod.LSN);
        int lost = rows("orders").size();
        destroyAndRestore(kafka, backup);
        List<String> orders = rows("orders");
        System.out.printf(
            "%s: %d orders, %d payments, %d shipments, %d records%n",
            backup.manifest().method(),
            orders.size(),
            rows("payments").size(),
            rows("shipping").size(),
            backup.manifest().inFlight());
        assertThat(orders).hasSizeLessThan(lost).hasSizeGreaterThan(rows("shipping").size());
        assertThat(backup.manifest().inFlight()).isPositive();

        start(kafka);
        Fixture.until(() -> isFinished(kafka));
        assertThat(SERVICES).allSatisfy(service -> assertThat(rows(service)).isEqualTo(orders));
        assertThat(sql("orders", "SELECT id FROM orders WHERE NOT paid")).isEmpty();
      }
    } finally {
      services.values().forEach(Child::close);
      for (PostgresCluster server : servers.values()) {
        server.close();
      }
    }
  }

  private Backup takeUnderLoad(KafkaCluster kafka, BackupMethod method) throws Exception {
    HttpRequest order =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:%d/orders?dollars=7".formatted(port)))
            .POST(HttpRequest.BodyPublishers.noBody())
            .build();
    try (ScheduledExecutorService customers = Executors.newSingleThreadScheduledExecutor()) {
      var _ =
          customers.scheduleWithFixedDelay(
              () -> http.sendAsync(order, HttpResponse.BodyHandlers.discarding()).join(),
              0,
              30,
              TimeUnit.MILLISECONDS);
      awaitMore("shipping");
      requireNonNull(services.get("shipping")).signal("STOP"); // One subscriber falls behind.
      awaitMore("payments");
      Backup backup =
          Backup.take(configuration(kafka, PostgresCluster.BACKUP), directory, method, _ -> {});
      awaitMore("payments");
      return backup;
    }
  }

  private void destroyAndRestore(KafkaCluster kafka, Backup backup) throws Exception {
    services.values().forEach(Child::close);
    kafka.wipe();
    for (String service : SERVICES) {
      if (backup.manifest().method() == BackupMethod.DUMP) {
        replaceServer(service);
      } else {
        server(service).recover(WalPositionIT.position(backup, service).postgresql());
      }
    }
    backup.restore(configuration(kafka, PostgresCluster.SUPERUSER), Trust.SIGNED, _ -> {});
  }

  private boolean isFinished(KafkaCluster cluster) throws Exception {
    if (!sql("orders", "SELECT id FROM event_publication WHERE completion_date IS NULL")
        .isEmpty()) {
      return false;
    }
    try (Kafka kafka = new Kafka(configuration(cluster, PostgresCluster.BACKUP))) {
      List<TopicPartition> partitions = Kafka.partitions("orders", 3);
      var offsets =
          kafka.stableOffsets(Map.of("payments", partitions, "shipping", partitions)).values();
      try (PartitionReader reader = new PartitionReader(kafka)) {
        for (var end : kafka.highWatermarks(partitions).entrySet()) {
          reader.open(
              end.getKey(),
              offsets.stream()
                  .mapToLong(each -> requireNonNull(each.get(end.getKey())).offset())
                  .min()
                  .orElseThrow(),
              end.getValue());
          if (reader.next() != null) {
            return false;
          }
        }
      }
    }
    return true;
  }

  private void start(KafkaCluster kafka) throws Exception {
    for (String service : SERVICES) {
      boolean isPython = service.equals("shipping");
      ProcessBuilder program =
          PostgresCluster.program(
              isPython
                  ? List.of(PYTHON, "shipping.py")
                  : List.of(
                      Child.JAVA,
                      "-XX:TieredStopAtLevel=1",
                      "-XX:+UseSerialGC",
                      "-jar",
                      "target/shop.jar",
                      "--spring.profiles.active=" + service));
      program
          .environment()
          .putAll(
              Map.of(
                  "KAFKA",
                  kafka.address(),
                  "ORDERS_PORT",
                  Integer.toString(port),
                  "DATABASE",
                  server(service).jdbcUrl(service, PostgresCluster.OWNER).replace("jdbc:", "")));
      services.put(
          service,
          new Child(
              program
                  .directory(SHOP.toFile())
                  .redirectOutput(directory.resolve(service + ".log").toFile())
                  .start()));
    }
    for (String service : SERVICES) {
      Path log = directory.resolve(service + ".log");
      Fixture.until(() -> {
        assertThat(requireNonNull(services.get(service)).process().isAlive())
            .as(Files.readString(log))
            .isTrue();
        return Files.readString(log).contains("Started ");
      });
    }
  }

  /** Uses the example's own configuration, with this test's addresses. */
  private Configuration configuration(KafkaCluster kafka, String role) throws Exception {
    String json =
        Files.readString(SHOP.resolve("backup.json")).replace("localhost:9092", kafka.address());
    for (String service : SERVICES) {
      json =
          json.replace(
              "postgresql://backup@localhost/" + service, server(service).url(service, role));
    }
    return Configuration.parse(json);
  }

  private PostgresCluster replaceServer(String service) throws IOException {
    PostgresCluster old = servers.put(service, new PostgresCluster(PostgresCluster.ARCHIVED));
    if (old != null) {
      old.close();
    }
    return server(service);
  }

  private PostgresCluster server(String service) {
    return requireNonNull(servers.get(service));
  }

  private void awaitMore(String service) throws Exception {
    int before = rows("orders").size();
    Fixture.until(() -> rows(service).size() > before + 10);
  }

  private List<String> rows(String service) throws Exception {
    return sql(service, "SELECT id || ' ' || dollars FROM %s ORDER BY id".formatted(service));
  }

  private List<String> sql(String service, String sql) throws Exception {
    return Fixture.sql(server(service).url(service, PostgresCluster.OWNER), sql);
  }
}
