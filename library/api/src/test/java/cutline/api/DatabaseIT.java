package cutline.api;

import static cutline.api.CutlineTest.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import cutline.api.RefusedException.Reason;
import cutline.servers.Ports;
import cutline.servers.PostgresCluster;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

@Tag("long")
class DatabaseIT {

  private static final class Counter implements Application<Integer, Integer> {
    int count;

    @Override
    public void deliver(String from, Integer message, Context<Integer> context) {
      count += message;
    }

    @Override
    public Integer capture() {
      return count;
    }

    @Override
    public void restore(Integer state) {
      count = state;
    }
  }

  private final Map<String, String> peers =
      Map.of("A", "localhost:" + Ports.free(), "B", "localhost:" + Ports.free());

  private Node<Integer, Integer, Counter> start(
      String name, PostgresCluster server, String database) throws IOException {
    return start(name, server.jdbcUrl(database, PostgresCluster.OWNER));
  }

  private Node<Integer, Integer, Counter> start(String name, String url) throws IOException {
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(url);
    return Cutline.node(name, new Counter())
        .peers(peers)
        .codec(Codec.json(Integer.class, Integer.class))
        .store(source)
        .start();
  }

  /** Runs in a JVM without RocksDB. The arguments are a JDBC URL and a directory. */
  public static void main(String[] arguments) throws IOException {
    Path directory = Path.of(arguments[1]);
    DatabaseIT test = new DatabaseIT();
    try (var _ = test.start("A", arguments[0]);
        var b = test.start("B", arguments[0])) {
      b.run((_, context) -> context.send("A", 5)).join();
      var snapshot = b.snapshot(Nodes.TIMEOUT).join();
      assertThat(snapshot.states()).containsEntry("A", 5);
      snapshot.save(directory.resolve("saved"));
      b.restore(snapshot.id()).join();
    }
    assertThatIllegalStateException()
        .isThrownBy(() -> Cutline.node("A", new Counter()).store(directory))
        .withMessageContaining("org.rocksdb:rocksdbjni");
  }

  @Test
  void onlyADirectoryNeedsRocksDb(@TempDir Path directory) throws Exception {
    String classes =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .filter(entry -> !entry.contains("rocksdbjni"))
            .collect(Collectors.joining(File.pathSeparator));
    try (PostgresCluster server = new PostgresCluster()) {
      server.create("shop");
      String java = System.getProperty("java.home") + "/bin/java";
      String url =
          server.jdbcUrl("shop", PostgresCluster.OWNER) + "&password=" + PostgresCluster.PASSWORD;
      Path output = directory.resolve("output");
      Process program =
          new ProcessBuilder(java, "-cp", classes, getClass().getName(), url, "" + directory)
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      try {
        assertThat(program.waitFor()).as(Files.readString(output)).isZero();
      } finally {
        program.destroyForcibly();
      }
    }
  }

  @Test
  void aNodeWaitsForItsDatabaseAndResumesOnlyFromIt() throws Exception {
    try (PostgresCluster server = new PostgresCluster()) {
      server.create("current");
      server.create("empty");
      try (var a = start("A", server, "current")) {
        CompletableFuture<?> pending;
        try (var b = start("B", server, "current")) {
          b.run((_, context) -> context.send("A", 5)).join();
          assertThat(b.snapshot(Nodes.TIMEOUT).join().states()).containsEntry("A", 5);
          server.kill();
          pending = a.run((counter, _) -> counter.count++);
          assertRefused(b.snapshot(Duration.ofMillis(1)), Reason.STORE_UNAVAILABLE, "B is waiting");
          assertThat(b.isUp()).isFalse();
          assertThat(b.connectedPeers()).isEmpty();
        }
        server.start();
        // A refuses the call if its previous commit was already waiting.
        int expected = pending.handle((_, refusal) -> refusal == null ? 6 : 5).join();
        await()
            .atMost(Nodes.TIMEOUT)
            .ignoreExceptions()
            .until(() -> a.call((counter, _) -> counter.count).join() == expected);

        try (var b = start("B", server, "empty")) {
          // On a busy machine, A may object only after the start.
          await()
              .atMost(Nodes.TIMEOUT)
              .untilAsserted(() ->
                  assertRefused(b.run((_, _) -> {}), Reason.OUTDATED_STATE, "its latest state"));
          assertThat(b.isUp()).isFalse();
        }
        try (var b = start("B", server, "current")) {
          assertThat(b.snapshot(Nodes.TIMEOUT).join().states()).containsEntry("A", expected);
          assertThat(a.isUp()).isTrue();
        }
      }
    }
  }
}
