package cutline.api;

import static cutline.api.Nodes.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import cutline.servers.Ports;
import cutline.servers.PostgresCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

/** Adds nodes to systems in PostgreSQL. B has a second address, for a standby node. */
@Tag("long")
@ExtendWith(QuietLog.class)
@SuppressWarnings("NullAway.Init") // JUnit starts the server.
class GrowthInDatabaseIT {

  private static PostgresCluster server;

  private final PGSimpleDataSource source = new PGSimpleDataSource();
  private final ExecutorService standbys = Executors.newCachedThreadPool();
  private final int secondPort = Ports.free();
  private final String url;
  private final Rollout nodes;

  GrowthInDatabaseIT(@TempDir Path unused) throws SQLException {
    String database = "test_" + UUID.randomUUID().toString().substring(0, 8);
    server.create(database);
    url = server.jdbcUrl(database, PostgresCluster.OWNER);
    source.setUrl(url);
    nodes = new Rollout(unused);
    String both = "localhost:%d,localhost:%d".formatted(nodes.port("B"), secondPort);
    nodes.settings =
        (name, builder) ->
            builder
                .store(source, "public")
                .standby()
                .peers(Map.of("B", both))
                .listen(nodes.port(name));
  }

  @BeforeAll
  static void startServer() throws IOException {
    server = new PostgresCluster();
  }

  @AfterAll
  static void stopServer() throws IOException {
    server.close();
  }

  @AfterEach
  void stop() {
    standbys.shutdownNow();
    nodes.close();
  }

  private String query(String sql) throws SQLException {
    try (Connection connection = source.getConnection();
        ResultSet result = connection.createStatement().executeQuery(sql)) {
      result.next();
      return String.valueOf(result.getString(1));
    }
  }

  private void found() throws IOException {
    nodes.start("DB", "BD");
    nodes.pay("B", "D", 7);
    nodes.awaitStates(Map.of("B", -7L, "D", 7L));
  }

  /** Starts a second process of B, and waits until it has asked for the lock. */
  private Future<Node<Long, Long, Rollout.Sum>> standBy(NodeBuilder<Long, Long, Rollout.Sum> b) {
    var own = new PGSimpleDataSource();
    own.setUrl(url);
    own.setApplicationName("standby");
    var standby = standbys.submit(b.store(own, "public").listen(secondPort)::start);
    String asking =
        "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND application_name = 'standby' AND query ~ 'pg_try_'";
    await().atMost(TIMEOUT).until(() -> query(asking).equals("1"));
    return standby;
  }

  @Test
  void aStandbyWithTheNewPeersConfirmsCallsBeforeTheJoiningNodeRuns() throws Exception {
    found();
    var standby = standBy(nodes.builder("B", "BCD"));
    nodes.node("D").checkpoint(TIMEOUT).join(); // A waiting standby has changed nothing.
    nodes.stop("B");
    nodes.add(standby.get());
    nodes.pay("B", "C", 2);
    assertThat(nodes.node("B").isUp()).isTrue();

    nodes.start("CD", "BCD");
    nodes.awaitStates(Map.of("B", -9L, "C", 2L, "D", 7L));
  }

  @Test
  void aStandbyWithTheOldPeersCannotTakeOverAGrownNode() throws Exception {
    found();
    nodes.start("CDB", "BCD");
    nodes.pay("B", "C", 2);
    nodes.awaitStates(Map.of("B", -9L, "C", 2L, "D", 7L));
    var standby = standBy(nodes.builder("B", "BD"));
    nodes.stop("B");
    assertThatThrownBy(standby::get)
        .cause()
        .isInstanceOf(IOException.class)
        .hasMessageFindingMatch("\\bC\\b");

    nodes.start("B", "BCD");
    nodes.awaitStates(Map.of("B", -9L, "C", 2L, "D", 7L));
  }

  @Test
  void aStartThatFailsChangesNoRow() throws Exception {
    found();
    nodes.close();
    String rows =
        "SELECT ARRAY(SELECT m::text FROM cutline_member m UNION ALL SELECT e::text FROM cutline_entry e ORDER BY 1)";
    String before = query(rows);
    assertThatThrownBy(GrowthTest.unreadable(nodes.builder("B", "BCD"))::start)
        .hasMessageContaining("can't read the stored state");
    assertThat(query(rows)).isEqualTo(before);
  }

  @Test
  void aStartThatFailsFencesNobody() throws Exception {
    found();
    var standby = standBy(GrowthTest.unreadable(nodes.builder("B", "BCD")));
    // The owner may be quicker to take its lock again.
    await()
        .atMost(TIMEOUT.multipliedBy(2))
        .until(() -> {
          query(
              "SELECT count(pg_terminate_backend(pid, 60000)) FROM pg_stat_activity WHERE datname = current_database() AND usename = 'app' AND application_name <> 'standby' AND pid <> pg_backend_pid()");
          return standby.isDone();
        });
    assertThatThrownBy(standby::get).hasMessageContaining("can't read the stored state");

    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(() -> nodes.node("B").snapshot(TIMEOUT).join().states().size() == 2);
    assertThat(nodes.node("B").ended()).isNotDone();
  }

  @Test
  void theDatabaseOfAnEarlierReleaseGrows() throws Exception {
    try (Connection connection = source.getConnection()) {
      connection
          .createStatement()
          .execute(Files.readString(GrowthTest.FROZEN.resolve("database.sql")));
    }
    GrowthTest.assertFrozenStoresGrow(nodes);
  }
}
