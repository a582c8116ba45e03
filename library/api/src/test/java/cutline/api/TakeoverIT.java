package cutline.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchIOException;
import static org.awaitility.Awaitility.await;

import cutline.api.RefusedException.Reason;
import cutline.servers.Ports;
import cutline.servers.PostgresCluster;
import cutline.testing.Prerequisite;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Another process takes over a node's state, or a replica takes over from its server. */
@Tag("long")
@SuppressWarnings("NullAway.Init") // JUnit starts the server.
class TakeoverIT {

  private static final String END_CONNECTIONS =
      "SELECT count(pg_terminate_backend(pid, 60000)) FROM pg_stat_activity WHERE usename = 'app'";

  private static final class Wallet implements Application<Integer, Integer> {
    int dollars = 100;
    Runnable onDelivery = () -> {};

    void pay(String to, int amount, Context<Integer> context) {
      dollars -= amount;
      context.send(to, amount);
    }

    @Override
    public void deliver(String from, Integer amount, Context<Integer> context) {
      onDelivery.run();
      dollars += amount;
    }

    @Override
    public Integer capture() {
      return dollars;
    }

    @Override
    public void restore(Integer state) {
      dollars = state;
    }
  }

  private final Map<String, Integer> ports = Map.of("A", Ports.free(), "B", Ports.free());
  private final Deque<AutoCloseable> running = new ArrayDeque<>();
  private PostgresCluster primary;

  private String database = "bank";

  /** Where the nodes look for their database. The first server that is running wins. */
  private PostgresCluster[] servers;

  @BeforeEach
  void startServer() throws Exception {
    primary = new PostgresCluster("wal_retrieve_retry_interval = 100ms");
    running.push(primary);
    primary.create("bank");
    servers = new PostgresCluster[] {primary};
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : running) {
      each.close();
    }
  }

  private PostgresCluster addReplica() throws IOException {
    Prerequisite.require(PostgresCluster.isInstalled(), "postgresql");
    PostgresCluster replica = primary.standby();
    running.push(replica);
    servers = new PostgresCluster[] {primary, replica};
    return replica;
  }

  private Node<Integer, Integer, Wallet> start(String name) throws IOException {
    return start(name, ports.getOrDefault(name, 0));
  }

  private Node<Integer, Integer, Wallet> start(String name, int port) throws IOException {
    return start(builder(name, port));
  }

  private Node<Integer, Integer, Wallet> start(NodeBuilder<Integer, Integer, Wallet> builder)
      throws IOException {
    var node = builder.start();
    running.push(node);
    return node;
  }

  private Node<Integer, Integer, Wallet> startAloneAfterMeetingB() throws IOException {
    var a = start("A");
    try (var b = start("B")) {
      a.awaitPeers(Nodes.TIMEOUT).join();
      b.awaitPeers(Nodes.TIMEOUT).join();
    }
    return a;
  }

  /** Starts a node whose first start is refused, after doing what the refusal says. */
  private Node<Integer, Integer, Wallet> acceptLoss(String name, PostgresCluster server)
      throws Exception {
    String refusal = String.valueOf(catchIOException(() -> start(name)).getMessage());
    sql(server, refusal.substring(refusal.indexOf("UPDATE")) + " RETURNING member");
    return start(name);
  }

  private NodeBuilder<Integer, Integer, Wallet> builder(String name, int port) {
    return builder(
        name, port, Map.of("A", "localhost:" + ports.get("A"), "B", "localhost:" + ports.get("B")));
  }

  private NodeBuilder<Integer, Integer, Wallet> builder(
      String name, int port, Map<String, String> peers) {
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(primary.jdbcUrl(database, PostgresCluster.OWNER) + "&hostRecheckSeconds=0");
    source.setServerNames(Stream.of(servers).map(_ -> "127.0.0.1").toArray(String[]::new));
    source.setPortNumbers(Stream.of(servers).mapToInt(PostgresCluster::port).toArray());
    return Cutline.node(name, new Wallet())
        .peers(peers)
        .listen(port)
        .codec(Codec.json(Integer.class, Integer.class))
        .store(source);
  }

  /** Returns the first value of a query that the superuser runs. */
  private static String sql(PostgresCluster server, String query) throws SQLException {
    return sql(server, "bank", query);
  }

  private static String sql(PostgresCluster server, String database, String query)
      throws SQLException {
    try (Connection connection = DriverManager.getConnection(server.jdbcUrl(database, "postgres"));
        ResultSet result = connection.createStatement().executeQuery(query)) {
      result.next();
      return String.valueOf(result.getString(1));
    }
  }

  private static void eventually(Callable<Boolean> condition) {
    await().atMost(Duration.ofMinutes(2)).pollInSameThread().ignoreExceptions().until(condition);
  }

  private static void assertStops(Node<?, ?, ?> node, String reason) {
    eventually(() -> node.ended().isDone());
    assertThatThrownBy(node.ended()::join).hasMessageContaining(reason);
  }

  @ParameterizedTest
  @ValueSource(strings = {"read", "write", "idle"})
  void aReplacedNodeConfirmsNothingAndFreesItsPeer(String activity) throws Exception {
    var b = start("B");
    var first = start("A");
    first.awaitPeers(Nodes.TIMEOUT).join();
    // The second start is refused whenever the first process has been quicker to reconnect.
    var second =
        await()
            .atMost(Duration.ofMinutes(2))
            .pollInSameThread()
            .ignoreException(IOException.class)
            .until(
                () -> {
                  sql(primary, END_CONNECTIONS);
                  return start("A", Ports.free());
                },
                Objects::nonNull);
    second.run((wallet, context) -> wallet.pay("B", 30, context)).join();

    // On a busy machine, the idle check may come first. OwnerCheckTest rules that out.
    if (activity.equals("read")) {
      assertThatThrownBy(first.call((wallet, _) -> wallet.dollars)::join)
          .isInstanceOf(CompletionException.class);
    } else if (activity.equals("write")) {
      assertThatThrownBy(first.run((wallet, _) -> wallet.dollars = 100)::join)
          .isInstanceOf(CompletionException.class);
    }
    assertStops(first, "has replaced this one");
    eventually(() -> b.call((wallet, _) -> wallet.dollars).join() == 130);
  }

  @Test
  void aStartWithoutItsPortTakesNothingOverAndAnIdleNodeRetakesItsLock() throws Exception {
    var first = startAloneAfterMeetingB();
    sql(primary, END_CONNECTIONS);
    assertThatThrownBy(() -> start("A")).hasMessageEndingWith("is taken");
    eventually(() ->
        sql(primary, "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'").equals("1"));
    assertThatThrownBy(() -> start("A", Ports.free())).hasMessageContaining("already in use");
    first.run((wallet, _) -> wallet.dollars++).join();
  }

  @Test
  void aStandbyNodeThatTakesOverANewStoreConnectsOnceTheOwnerHasStopped() throws Exception {
    int other = Ports.free();
    var addresses = Map.of("A", "localhost:%d,localhost:%d".formatted(ports.get("A"), other));
    var owner = start(builder("A", ports.getOrDefault("A", 0)).peers(addresses));
    var successor =
        await()
            .atMost(Duration.ofMinutes(2))
            .pollInSameThread()
            .ignoreException(IOException.class)
            .until(
                () -> {
                  sql(primary, END_CONNECTIONS);
                  return start(builder("A", other).peers(addresses));
                },
                Objects::nonNull);
    assertStops(owner, "has replaced this one");
    start(builder("B", ports.getOrDefault("B", 0)).peers(addresses));
    successor.awaitPeers(Nodes.TIMEOUT).join();
    successor.run((wallet, context) -> wallet.pay("B", 30, context)).join();
  }

  @Test
  void aPeerNeverConnectsToANewStoreThatHasStartedBesideTheOwner() throws Exception {
    int other = Ports.free();
    var addresses = Map.of("B", "localhost:%d,localhost:%d".formatted(ports.get("B"), other));
    var a = start(builder("A", ports.getOrDefault("A", 0)).peers(addresses));
    var owner = start("B");
    a.awaitPeers(Nodes.TIMEOUT).join();
    primary.create("wrong");
    database = "wrong";
    var misconfigured = start(builder("B", other).peers(addresses).standby());

    owner.close(); // A tries the other address next.
    a.run((wallet, context) -> wallet.pay("B", 30, context)).join();
    database = "bank";
    var successor = start("B");
    eventually(
        () -> misconfigured.isUp() || successor.call((wallet, _) -> wallet.dollars).join() == 130);
    assertThat(misconfigured.isUp()).isFalse();
  }

  @Test
  void aReplacedPrimaryConfirmsNoRead() throws Exception {
    PostgresCluster replica = addReplica();
    primary.execute("ALTER SYSTEM SET synchronous_standby_names = '*'");
    sql(primary, "SELECT pg_reload_conf()");
    eventually(() -> sql(primary, "SELECT sync_state FROM pg_stat_replication").equals("sync"));
    var first = start(builder("A", Ports.free(), Map.of()));
    first.run((wallet, _) -> wallet.dollars = 1).join();

    sql(replica, "SELECT pg_promote()");
    servers = new PostgresCluster[] {replica};
    start(builder("A", Ports.free(), Map.of())).run((wallet, _) -> wallet.dollars = 2).join();
    CompletableFuture<Integer> read = first.call((wallet, _) -> wallet.dollars);
    eventually(() ->
        !sql(primary, "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'")
            .equals("0"));
    primary.kill();
    assertThatThrownBy(read::join).hasCauseInstanceOf(RuntimeException.class);
    assertStops(first, "has replaced this one");
  }

  @Test
  void aDumpOfTheSharedDatabaseIsAConsistentBackup() throws Exception {
    Prerequisite.require(PostgresCluster.isInstalled(), "postgresql");
    // Only a dump with money in flight shows anything.
    await().atMost(Duration.ofMinutes(5)).pollInSameThread().until(() -> replaceWithDump() != 0);
  }

  /**
   * Dumps two busy nodes, starts them from the dump, and returns the money that it had in flight.
   */
  private int replaceWithDump() throws Exception {
    String copy = database + "x";
    primary.create(copy);
    try (var a = start("A");
        var b = start("B")) {
      a.awaitPeers(Nodes.TIMEOUT).join();
      Process dump =
          PostgresCluster.program(
                  List.of(
                      "bash",
                      "-c",
                      "set -o pipefail; pg_dump --no-acl $0 | psql -v ON_ERROR_STOP=1 $1",
                      primary.url(database, PostgresCluster.OWNER),
                      primary.url(copy, PostgresCluster.OWNER)))
              .start();
      while (dump.isAlive()) {
        CompletableFuture.allOf(
                a.run((wallet, context) -> wallet.pay("B", 1, context)),
                b.run((wallet, context) -> wallet.pay("A", 2, context)))
            .join();
      }
      assertThat(dump.exitValue()).as(dump.inputReader().readAllAsString()).isZero();
    }
    database = copy;
    String balances =
        "SELECT sum(encode(value, 'escape')::int) FROM cutline_entry WHERE key = 'state'";
    int inFlight = 200 - Integer.parseInt(sql(primary, copy, balances));
    try (var a = start("A");
        var _ = start("B")) {
      a.checkpoint(Nodes.TIMEOUT).join(); // Its markers follow all messages.
      Map<String, Integer> states = a.snapshot(Nodes.TIMEOUT).join().states();
      assertThat(states.values().stream().mapToInt(each -> each).sum()).isEqualTo(200);
    }
    return inFlight;
  }

  /** Stops the replica once it has everything, so that it lacks all later commits. */
  private void fallBehind(PostgresCluster replica) throws Exception {
    String position = sql(primary, "SELECT pg_current_wal_flush_lsn()");
    eventually(() ->
        sql(replica, "SELECT pg_last_wal_replay_lsn() >= '%s'".formatted(position)).equals("t"));
    replica.kill();
  }

  private void failOver(PostgresCluster replica) throws Exception {
    primary.kill();
    replica.start();
    sql(replica, "SELECT pg_promote()");
  }

  @Test
  void afterAnAsynchronousFailoverAllNodesRestartFromAConsistentEarlierState() throws Exception {
    PostgresCluster replica = addReplica();
    var a = startAloneAfterMeetingB();
    a.run((wallet, context) -> wallet.pay("B", 10, context)).join(); // In flight: B is down.
    fallBehind(replica);
    var b = start("B");
    a.run((wallet, context) -> wallet.pay("B", 20, context)).join();
    eventually(() -> b.call((wallet, _) -> wallet.dollars).join() == 130);

    failOver(replica);
    assertStops(a, "has lost confirmed commits");
    assertStops(b, "has lost confirmed commits");
    a.close();
    b.close();
    var again = acceptLoss("A", replica);
    acceptLoss("B", replica);
    assertThat(again.snapshot(Nodes.TIMEOUT).join().states()).isEqualTo(Map.of("A", 90, "B", 110));
  }

  @Test
  void aMessageWhoseSendingAFailoverHasLostIsNeverCounted() throws Exception {
    PostgresCluster replica = addReplica();
    var a = start("A");
    var b = start("B");
    b.awaitPeers(Nodes.TIMEOUT).join();
    CompletableFuture<Boolean> hasArrived = new CompletableFuture<>();
    CompletableFuture<Boolean> mayCommit = new CompletableFuture<>();
    running.push(() -> mayCommit.complete(true));
    b.run((wallet, _) ->
            wallet.onDelivery =
                () -> {
                  hasArrived.complete(true);
                  mayCommit.join();
                })
        .join();
    fallBehind(replica);
    a.run((wallet, context) -> wallet.pay("B", 10, context)).join();
    hasArrived.join();

    failOver(replica);
    assertStops(a, "has lost confirmed commits");
    mayCommit.complete(true);
    eventually(() -> b.call((wallet, _) -> wallet.dollars).join() == 110);
    a.close();
    b.close();

    // A has $100 again, so a complete snapshot would count $210.
    var receiver = start("B");
    var sender = acceptLoss("A", replica);
    eventually(() -> {
      CutlineTest.assertRefused(
          sender.run((_, _) -> {}), Reason.OUTDATED_STATE, "its latest state");
      return true;
    });
    CutlineTest.assertRefused(
        receiver.snapshot(Duration.ofSeconds(1)), Reason.TIMED_OUT, "no report from A");
  }
}
