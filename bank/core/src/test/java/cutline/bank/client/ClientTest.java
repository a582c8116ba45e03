package cutline.bank.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import cutline.bank.MemoryBank;
import cutline.bank.RecordingListener;
import cutline.bank.config.BankDefinition;
import cutline.bank.controller.BankConnection;
import cutline.bank.controller.ControllerException;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.domain.DurationRange;
import cutline.bank.domain.TrafficSettings;
import cutline.bank.domain.TransferRefusal;
import cutline.bank.domain.TransferSchedule;
import cutline.core.SnapshotId;
import cutline.core.SnapshotStatus;
import cutline.runtime.listener.PeerStatus;
import cutline.runtime.memory.MemoryStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClientTest {

  private static final TrafficSettings NONE =
      new TrafficSettings(
          new TransferSchedule.Regular(Duration.ofHours(1), 0), DurationRange.NONE, 100, 1);
  private static final TrafficSettings BUSY =
      new TrafficSettings(
          new TransferSchedule.Regular(Duration.ofMillis(1), 1),
          new DurationRange(Duration.ofMillis(5), Duration.ofMillis(5)),
          100,
          1);
  private static final List<String> NAMES = List.of("1", "2", "3");

  private final MemoryBank memory = new MemoryBank();

  @AfterEach
  void close() {
    memory.close();
  }

  private static BankDefinition bank(TrafficSettings traffic) {
    return MemoryBank.ofClients(NAMES, List.of(1_000L, 1_500L, 500L), traffic);
  }

  private static <T> T get(Future<T> future) throws Exception {
    return future.get(MemoryBank.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static BankSnapshot snapshot(Client client) throws Exception {
    return get(client.snapshot(MemoryBank.TIMEOUT));
  }

  private List<Client> joinAll(TrafficSettings traffic) throws Exception {
    List<Client> clients = new ArrayList<>();
    for (String name : NAMES.reversed()) {
      clients.add(memory.join(name, bank(traffic)));
    }
    awaitConnected(clients);
    return clients;
  }

  private static void awaitConnected(List<Client> clients) {
    await()
        .atMost(MemoryBank.TIMEOUT)
        .until(() -> {
          for (Client client : clients) {
            if (!get(client.status()).peers().stream().allMatch(PeerStatus::isConnected)) {
              return false;
            }
          }
          return true;
        });
  }

  @Test
  void snapshotsFromAllClientsAtOnceAreExactAndMoneyIsInFlight() throws Exception {
    List<Client> clients = joinAll(BUSY);
    RecordingListener taken = new RecordingListener();
    for (int round = 0; round < 20; round++) {
      List<CompletableFuture<BankSnapshot>> together =
          clients.stream().map(client -> client.snapshot(MemoryBank.TIMEOUT)).toList();
      for (CompletableFuture<BankSnapshot> snapshot : together) {
        taken.snapshots.add(get(snapshot));
      }
    }
    taken.assertExact(60).assertMoneyInFlightIn(0.5);
    assertThat(taken.snapshots)
        .allSatisfy(snapshot -> assertThat(snapshot.total()).isEqualTo(3_000));
    assertThat(memory.warnings).isEmpty();
  }

  @Test
  void clientsLogTheirConnections() throws Exception {
    snapshot(joinAll(NONE).get(1));
    assertThat(memory.events).contains("1 connected to 2", "3 connected to 1");
  }

  @Test
  void snapshotsNeedEveryClientToHaveBeenSeen() throws Exception {
    Client first = memory.join("1", bank(NONE));
    BankSnapshot alone = snapshot(first);
    assertThat(alone.snapshot().status()).isEqualTo(SnapshotStatus.INCOMPLETE);
    assertThat(alone.snapshot().reason()).isEqualTo("Clients 2, 3 have never connected");
    assertThat(alone.snapshot().id()).isNull();
    Client third = memory.join("3", bank(NONE));
    await()
        .atMost(MemoryBank.TIMEOUT)
        .until(() -> "Client 2 has never connected".equals(snapshot(third).snapshot().reason()));
  }

  @Test
  void aBankOfClientsCanBeRestored() throws Exception {
    List<Client> clients = joinAll(BUSY);
    BankSnapshot snapshot = snapshot(clients.getFirst());
    SnapshotId id = Objects.requireNonNull(snapshot.snapshot().id());
    try (BankConnection connection = memory.connection(bank(BUSY), MemoryBank.TIMEOUT)) {
      assertThat(connection.restore("2", id, MemoryBank.TIMEOUT).failure()).isNull();
      await().atMost(MemoryBank.TIMEOUT).until(() -> memory.events.contains("3 restored " + id));
      await().atMost(MemoryBank.TIMEOUT).until(() -> get(clients.getFirst().status()).epoch() == 1);
      assertThat(snapshot(clients.getFirst()).total()).isEqualTo(3_000);
      assertThat(connection.restore("2", new SnapshotId("1", 9, 9), MemoryBank.TIMEOUT).failure())
          .isEqualTo(
              "2 doesn't have snapshot 1.9.9; it keeps the last 16 complete ones of each initiator");
    }
  }

  @Test
  void restoresNeedEveryClientToHaveBeenSeen() throws Exception {
    memory.join("1", bank(NONE));
    SnapshotId id = new SnapshotId("1", 1, 1);
    try (BankConnection connection = memory.connection(bank(NONE), MemoryBank.TIMEOUT)) {
      assertThat(connection.restore("1", id, MemoryBank.TIMEOUT))
          .isEqualTo(new BankConnection.RestoreResult(true, "Clients 2, 3 have never connected"));
    }
  }

  @Test
  void aSnapshotWaitsForAnOfflineClientUntilItsDeadline() throws Exception {
    List<Client> clients = joinAll(NONE);
    memory.kill("2");
    Client first = clients.getLast();
    CompletableFuture<BankSnapshot> waits = first.snapshot(MemoryBank.TIMEOUT);
    BankSnapshot missing = get(first.snapshot(Duration.ofMillis(100)));
    assertThat(missing.snapshot().status()).isEqualTo(SnapshotStatus.INCOMPLETE);
    assertThat(missing.snapshot().reason()).contains("2");
    assertThat(waits).isNotDone();
    assertThat(get(first.status()).open()).hasSize(1);
  }

  @Test
  void moneyGoesOnlyToOnlineClients() throws Exception {
    Client first = memory.join("1", bank(NONE));
    assertThat(get(first.transfer("2", 40))).hasValue(new TransferRefusal.NotConnected("2"));
    Client second = memory.join("2", bank(NONE));
    await().atMost(MemoryBank.TIMEOUT).until(() -> get(first.transfer("2", 40)).isEmpty());
    await().atMost(MemoryBank.TIMEOUT).until(() -> get(second.status()).balance() == 1_540);
    assertThat(get(first.status()).balance()).isEqualTo(960);
    memory.kill("2");
    await().atMost(MemoryBank.TIMEOUT).until(() -> get(first.transfer("2", 40)).isPresent());
    assertThat(memory.events).contains("1 disconnected from 2");
  }

  @Test
  void aClientOfAnotherBankIsRefusedAndBothReportIt() throws Exception {
    memory.join("1", bank(NONE));
    memory.join("2", MemoryBank.ofClients(NAMES, List.of(1_000L, 1_500L, 501L), NONE));
    String refusal = "(was refused by|refused a connection from) .* different systems .*";
    await()
        .atMost(MemoryBank.TIMEOUT)
        .until(() ->
            memory.warnings.stream().anyMatch(warning -> warning.matches("1 " + refusal))
                && memory.warnings.stream().anyMatch(warning -> warning.matches("2 " + refusal)));
  }

  @Test
  void addressesAndRatesMayDiffer() throws Exception {
    memory.join("1", bank(NONE));
    Client second = memory.join("2", bank(BUSY));
    await()
        .atMost(MemoryBank.TIMEOUT)
        .until(() -> get(second.status()).peers().getFirst().isConnected());
  }

  /** The advice for other settings, to delete the bank and start over, would be wrong here. */
  @Test
  void aControllerIsRefused() throws Exception {
    BankDefinition clients = joinAll(NONE).getFirst().bank();
    assertThatThrownBy(() -> memory.take(memory.of(3_000, clients.names()), 1))
        .hasMessageEndingWith("needs no controller")
        .isInstanceOfSatisfying(
            ControllerException.class,
            e -> assertThat(e.kind()).isEqualTo(ControllerException.Kind.CONFLICT));
  }

  @Test
  void trafficChangesWhileItRuns() throws Exception {
    List<Client> clients = joinAll(NONE);
    Client client = clients.getFirst();
    // Send only $1 at a time. Otherwise, the client could run out of money, because no other client
    // sends any.
    get(client.changeTraffic(_ -> new TrafficSettings(BUSY.schedule(), BUSY.delay(), 1, 1)));
    await().atMost(MemoryBank.TIMEOUT).until(() -> get(client.status()).sent() > 10);
    assertThat(get(client.pause(true)).isPaused()).isTrue();
    long sent = get(client.status()).sent();
    snapshot(client);
    assertThat(get(client.status()).sent()).isEqualTo(sent);
    get(client.pause(false));
    await().atMost(MemoryBank.TIMEOUT).until(() -> get(client.status()).sent() > sent);
  }

  /**
   * Money that was sent before the delay was reduced still arrives late. A snapshot that allowed
   * only for the new delay could time out before the money arrives.
   */
  @Test
  void aSnapshotWaitsForTheLargestDelayStillInFlight() throws Exception {
    Client client = joinAll(NONE).getFirst();
    changeDelays(client, 300, 0);
    await().atMost(MemoryBank.TIMEOUT).until(() -> totalTimeout(client), Duration::isZero);
    changeDelays(client, 100_000, 2);
    assertThat(totalTimeout(client)).isEqualTo(Duration.ofMinutes(5));
  }

  private static Duration totalTimeout(Client client) throws Exception {
    return get(client.node.call(access -> access.totalTimeout(Duration.ZERO)));
  }

  private static void changeDelays(Client client, int... millis) throws Exception {
    for (int each : millis) {
      Duration delay = Duration.ofMillis(each);
      get(client.changeTraffic(traffic -> traffic.with(new DurationRange(delay, delay))));
    }
  }

  @Test
  void aSnapshotOfAnEarlierBankWithTheSameFileIsNotRestored() throws Exception {
    BankSnapshot earlier = snapshot(joinAll(NONE).getFirst());
    for (String name : NAMES) {
      memory.kill(name);
      memory.useStore(name, new MemoryStore());
    }
    BankSnapshot own = snapshot(joinAll(NONE).getFirst());
    SnapshotId id = Objects.requireNonNull(own.snapshot().id());
    assertThat(earlier.snapshot().id()).isEqualTo(id);

    try (BankConnection connection = memory.connection(bank(NONE), MemoryBank.TIMEOUT)) {
      assertThat(
              connection
                  .restore("r1", "1", id, OptionalInt.of(earlier.tag()), MemoryBank.TIMEOUT)
                  .failure())
          .contains("a different snapshot " + id);
      assertThat(
              connection
                  .restore("r2", "1", id, OptionalInt.of(own.tag()), MemoryBank.TIMEOUT)
                  .failure())
          .isNull();
    }
  }
}
