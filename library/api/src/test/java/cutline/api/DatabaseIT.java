package cutline.api;

import static cutline.api.CutlineTest.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.api.RefusedException.Reason;
import cutline.servers.Ports;
import cutline.servers.PostgresCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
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
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(server.jdbcUrl(database, PostgresCluster.OWNER));
    return Cutline.node(name, new Counter())
        .peers(peers)
        .codec(Codec.json(Integer.class, Integer.class))
        .store(source)
        .start();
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
        }
        try (var b = start("B", server, "current")) {
          assertThat(b.snapshot(Nodes.TIMEOUT).join().states()).containsEntry("A", expected);
        }
      }
    }
  }
}
