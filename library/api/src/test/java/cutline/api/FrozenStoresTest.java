package cutline.api;

import static cutline.api.Nodes.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.api.GlobalSnapshot.InFlight;
import cutline.servers.PostgresCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * Opens what the release 133a6700 has stored, in {@code verification/frozen/write}. If a change
 * breaks this test, users' data breaks, too, so never replace these files.
 *
 * <p>A sent 5, and B sent -1 and set a timer. After a snapshot, A sent 7, and 30 while B was down.
 */
class FrozenStoresTest {

  private static final Path FROZEN = Path.of("src/test/frozen-data/133a6700");
  private static final Codec<Long, Long> CODEC = Codec.json(Long.class, Long.class);

  @TempDir private Path directory;

  /** Adds up its messages, and 1,000 for a timer. A negative message blocks its channel. */
  private static final class Sum implements Application<Long, Long> {
    private long sum;

    @Override
    public void deliver(String from, Long number, Context<Long> context) {
      if (number < 0) {
        throw new IllegalArgumentException("negative");
      }
      sum += number;
      context.keyedState("last", Long.class).put(from, number);
    }

    @Override
    public void onTimer(String key, Context<Long> context) {
      sum += 1_000;
    }

    @Override
    public Long capture() {
      return sum;
    }

    @Override
    public void restore(Long state) {
      sum = state;
    }
  }

  private static void awaitState(Node<Long, Long, Sum> node, long sum, long last) {
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .untilAsserted(() -> {
          var snapshot = node.snapshot(TIMEOUT).join();
          assertThat(snapshot.states()).isEqualTo(Map.of("A", 0L, "B", sum));
          assertThat(snapshot.keyedState("B", "last", Long.class)).isEqualTo(Map.of("A", last));
          assertThat(snapshot.inFlight()).containsExactly(new InFlight<>("B", "A", -1L));
        });
  }

  private void assertResumeAndRestore(UnaryOperator<NodeBuilder<Long, Long, Sum>> store)
      throws IOException {
    try (Nodes nodes = new Nodes(directory.resolve("data"));
        var a = store.apply(nodes.builder("A", new Sum(), CODEC)).start()) {
      assertThat(a.call((_, context) -> context.backlog("B")).join()).as("alone").isPositive();
      String kept = a.restorable().join().getFirst();
      try (var _ = store.apply(nodes.builder("B", new Sum(), CODEC)).start()) {
        awaitState(a, 1_042, 30);
        a.restore(kept).join();
        awaitState(a, 1_005, 5);
      }
    }
  }

  @Test
  void nodesResumeFromTheirDirectories() throws IOException {
    try (Stream<Path> files = Files.walk(FROZEN)) {
      for (Path file : files.toList()) {
        Files.copy(file, directory.resolve("data").resolve(FROZEN.relativize(file)));
      }
    }
    assertResumeAndRestore(builder -> builder);
  }

  @Test
  @Tag("long")
  void nodesResumeFromTheirDatabase() throws Exception {
    try (PostgresCluster server = new PostgresCluster()) {
      server.create("shop");
      PGSimpleDataSource source = new PGSimpleDataSource();
      source.setUrl(server.jdbcUrl("shop", PostgresCluster.OWNER));
      try (Connection connection = source.getConnection()) {
        connection.createStatement().execute(Files.readString(FROZEN.resolve("database.sql")));
      }
      assertResumeAndRestore(builder -> builder.store(source, "public"));
    }
  }

  @Test
  void aNewSystemStartsFromTheSavedSnapshot() throws IOException {
    Path saved = FROZEN.resolve("saved.snapshot");
    try (Nodes nodes = new Nodes(directory);
        var a = nodes.builder("A", new Sum(), CODEC).startFrom(saved).start();
        var _ = nodes.builder("B", new Sum(), CODEC).startFrom(saved).start()) {
      awaitState(a, 1_005, 5);
    }
  }
}
