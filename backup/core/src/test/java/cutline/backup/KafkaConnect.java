package cutline.backup;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.awaitility.Awaitility.await;

import cutline.servers.KafkaCluster;
import cutline.servers.Ports;
import cutline.servers.PostgresCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import tools.jackson.databind.json.JsonMapper;

/** A Kafka Connect worker with Debezium. */
final class KafkaConnect implements AutoCloseable {

  /** Versions that fit together. Debezium 2.5 is the last one without {@code no_data}. */
  enum Release {
    CURRENT("4.4.0", "3.8.0.Final"),
    OLD("3.9.1", "2.5.4.Final");

    final String connect;
    final String debezium;

    Release(String connect, String debezium) {
      this.connect = connect;
      this.debezium = debezium;
    }
  }

  private static final Set<Release> DOWNLOADED = new HashSet<>();
  private static final Path PROJECT = Path.of("../servers/connect");

  private final int port = Ports.free();
  private final HttpClient http = HttpClient.newHttpClient();
  private final Child worker;

  private static void download(Release release) throws Exception {
    List<String> maven =
        List.of(
            "../../mvnw",
            "-B",
            "-q",
            "-Dmaven.test.skip",
            "-f",
            PROJECT.toString(),
            "-Dconnect.version=" + release.connect,
            "-Ddebezium.version=" + release.debezium,
            "validate");
    if (!DOWNLOADED.contains(release)) {
      try (FileChannel file = FileChannel.open(Path.of("target/connect.lock"), CREATE, WRITE)) {
        file.lock(); // Another fork may want the same files.
        new Child(PostgresCluster.program(maven).start()).assertSucceeds();
      }
      DOWNLOADED.add(release);
    }
  }

  KafkaConnect(KafkaCluster kafka, Path directory, Release release) throws Exception {
    download(release);
    StringBuilder settings =
        new StringBuilder(
            """
            bootstrap.servers=%s
            listeners=http://127.0.0.1:%s
            group.id=connect
            key.converter=org.apache.kafka.connect.storage.StringConverter
            value.converter=org.apache.kafka.connect.storage.StringConverter
            offset.flush.interval.ms=500
            offset.storage.partitions=1
            status.storage.partitions=1
            plugin.discovery=service_load
            scheduled.rebalance.max.delay.ms=0
            """
                .formatted(kafka.address(), port));
    for (String topic : List.of("offset", "config", "status")) {
      settings.append(
          "%1$s.storage.topic=connect-%1$s\n%1$s.storage.replication.factor=1\n".formatted(topic));
    }
    Path file = Files.writeString(directory.resolve("connect.properties"), settings);
    worker =
        new Child(
            PostgresCluster.program(
                    List.of(
                        Child.JAVA,
                        "-Xmx500m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        "%s/target/%s/dependency/*".formatted(PROJECT, release.debezium),
                        "org.apache.kafka.connect.cli.ConnectDistributed",
                        file.toString()))
                .redirectOutput(directory.resolve("connect.log").toFile())
                .start());
    call("GET", "", "");
  }

  String url() {
    return "http://127.0.0.1:" + port;
  }

  /** Returns the settings of an outbox connector as people write them, with Debezium's defaults. */
  static Map<String, String> usualSettings(PostgresCluster server, String database) {
    Map<String, String> settings = new TreeMap<>();
    settings.put("connector.class", "io.debezium.connector.postgresql.PostgresConnector");
    settings.put("database.hostname", "127.0.0.1");
    settings.put("database.port", Integer.toString(server.port()));
    settings.put("database.user", PostgresCluster.OWNER);
    settings.put("database.password", PostgresCluster.PASSWORD);
    settings.put("database.dbname", database);
    settings.put("topic.prefix", database);
    settings.put("table.include.list", "public.outbox");
    settings.put("transforms", "outbox");
    settings.put("transforms.outbox.type", "io.debezium.transforms.outbox.EventRouter");
    return settings;
  }

  void put(String name, Map<String, String> settings) {
    call("PUT", name + "/config", JsonMapper.shared().writeValueAsString(settings));
  }

  void createStopped(String name, Map<String, String> settings) {
    var request = Map.of("name", name, "config", settings, "initial_state", "STOPPED");
    call("POST", "", JsonMapper.shared().writeValueAsString(request));
  }

  List<String> names() {
    return JsonMapper.shared().readerForListOf(String.class).readValue(call("GET", "", ""));
  }

  void stopAll() {
    names().forEach(name -> call("PUT", name + "/stop", ""));
  }

  void deleteAll() {
    names().forEach(name -> call("DELETE", name, ""));
    Fixture.until(() -> names().isEmpty());
  }

  /** Repeats a request until it succeeds, because the worker may be starting or rebalancing. */
  String call(String method, String path, String body) {
    HttpRequest request =
        HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:%d/connectors/%s".formatted(port, path)))
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    return await()
        .atMost(Fixture.TIMEOUT)
        .ignoreExceptions()
        .failFast(() -> !worker.process().isAlive())
        .until(
            () -> {
              HttpResponse<String> response =
                  http.send(request, HttpResponse.BodyHandlers.ofString());
              return response.statusCode() + " " + response.body();
            },
            answer -> answer.startsWith("2"))
        .substring("200 ".length());
  }

  @Override
  public void close() {
    worker.close();
    http.close();
  }
}
