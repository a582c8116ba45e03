package cutline.backup;

import static org.awaitility.Awaitility.await;

import cutline.servers.KafkaCluster;
import cutline.servers.Ports;
import cutline.servers.PostgresCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A Kafka Connect worker with Debezium. */
final class KafkaConnect implements AutoCloseable {

  private static final Path PROJECT = Path.of("../servers/connect");

  private final int port = Ports.free();
  private final HttpClient http = HttpClient.newHttpClient();
  private final Child worker;

  static void download() throws Exception {
    new Child(
            PostgresCluster.program(
                    List.of("../../mvnw", "-B", "-q", "-f", PROJECT.toString(), "validate"))
                .start())
        .assertSucceeds();
  }

  KafkaConnect(KafkaCluster kafka, Path directory) throws IOException {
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
                        PROJECT + "/target/dependency/*",
                        "org.apache.kafka.connect.cli.ConnectDistributed",
                        file.toString()))
                .redirectOutput(directory.resolve("connect.log").toFile())
                .start());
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
            answer -> answer.startsWith("2"));
  }

  Child worker() {
    return worker;
  }

  @Override
  public void close() {
    worker.close();
    http.close();
  }
}
