package cutline.bank.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import cutline.bank.MemoryBank;
import cutline.bank.RecordingListener;
import cutline.bank.config.BankAddress;
import cutline.bank.config.BankDefinition;
import cutline.bank.config.ConfigurationException;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.wire.Peer;
import cutline.bank.wire.Status;
import cutline.core.SnapshotId;
import cutline.core.SnapshotStatus;
import cutline.runtime.network.DialFailure;
import cutline.runtime.network.Transport;
import cutline.runtime.time.Ticker;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class BankConnectionTest {

  private static final Duration SHORT = Duration.ofMillis(300);

  private final MemoryBank branches = new MemoryBank("A", "B", "C");
  private final BankDefinition bank = branches.of(3_000);

  @AfterEach
  void close() {
    branches.close();
  }

  private BankConnection connect(Duration timeout) {
    return branches.connection(bank, timeout);
  }

  private static Status ofA(BankConnection connection, Duration maxWait, boolean unacknowledged)
      throws InterruptedException {
    return Objects.requireNonNull(connection.statuses(maxWait, unacknowledged).get("A"));
  }

  private static long balances(SequencedMap<String, Status> statuses) {
    return statuses.values().stream().mapToLong(Status::getBalance).sum();
  }

  @Test
  void anyMemberKnowsAllOthers() throws Exception {
    branches.take(bank, 1);
    BankAddress found =
        BankConnection.find("B", branches.transport("asker"), MemoryBank.TIMEOUT, Ticker.system());
    assertThat(found).isEqualTo(new BankAddress(bank.id(), 3_000, bank.members(), bank.order()));
  }

  @Test
  void aBranchWithoutABankKnowsNoOthers() {
    assertThatThrownBy(() ->
            BankConnection.find(
                "A", branches.transport("asker"), MemoryBank.TIMEOUT, Ticker.system()))
        .isInstanceOf(ConfigurationException.class)
        .hasMessage("A is waiting for a controller and isn't part of a bank yet");
  }

  @Test
  void anUnreachableMemberIsReported() {
    assertThatThrownBy(
            () -> BankConnection.find("X", branches.transport("asker"), SHORT, Ticker.system()))
        .isInstanceOf(ControllerException.class)
        .hasMessageStartingWith("no bank found: ");
  }

  @Test
  void allMembersReportTheirStatus() throws Exception {
    branches.take(bank, 3);
    try (BankConnection connection = connect(MemoryBank.TIMEOUT)) {
      SequencedMap<String, Status> statuses = connection.statuses(MemoryBank.TIMEOUT, false);
      assertThat(statuses.sequencedKeySet()).containsExactly("A", "B", "C");
      assertThat(statuses.values()).allMatch(status -> status.getPeersCount() == 2);
      branches.kill("B");
      SequencedMap<String, Status> rest = connection.statuses(SHORT, false);
      assertThat(rest.sequencedKeySet()).containsExactly("A", "C");
      assertThat(connection.failureReason("B")).isNotEmpty();
    }
  }

  @Test
  void aBankCanBePausedAndResumed() throws Exception {
    branches.take(bank, 1);
    try (BankConnection connection = connect(MemoryBank.TIMEOUT)) {
      connection.pause(true);
      await()
          .atMost(MemoryBank.TIMEOUT)
          .until(() -> balances(connection.statuses(MemoryBank.TIMEOUT, false)) == 3_000);
      assertThat(connection.naiveBalances().values().stream().mapToLong(Long::longValue).sum())
          .isEqualTo(3_000);
      long sent = ofA(connection, MemoryBank.TIMEOUT, false).getSent();
      connection.pause(false);
      await()
          .atMost(MemoryBank.TIMEOUT)
          .until(() -> ofA(connection, MemoryBank.TIMEOUT, false).getSent() > sent);
    }
  }

  @Test
  void aCompleteSnapshotNeedsOnlyTheInitiatorsAnswer() throws Exception {
    branches.take(bank, 1);
    Transport onlyToA =
        (peer, dialer) -> {
          if (peer.equals("A")) {
            branches.transport("asker").dial(peer, dialer);
          } else {
            dialer.failed(DialFailure.of("no route to " + peer));
          }
        };
    try (BankConnection connection =
        new BankConnection(
            bank.address(),
            onlyToA,
            MemoryBank.TIMEOUT,
            Ticker.system(),
            InstantSource.system(),
            1)) {
      RecordingListener.assertExact(connection.snapshot("A", null));
    }
  }

  @Test
  void naiveBalancesMissMoneyInFlight() throws Exception {
    branches.take(bank, 1);
    List<Long> sums = new ArrayList<>();
    try (BankConnection connection = connect(MemoryBank.TIMEOUT)) {
      for (int i = 0; i < 50; i++) {
        sums.add(connection.naiveBalances().values().stream().mapToLong(Long::longValue).sum());
        BankSnapshot snapshot = connection.snapshot("B", null);
        assertThat(snapshot.total()).isEqualTo(3_000);
      }
    }
    assertThat(sums).anyMatch(sum -> sum < 3_000);
  }

  @Test
  void theOthersKeepTradingWithoutAnOfflineBranch() throws Exception {
    branches.take(bank, 1);
    try (BankConnection connection = connect(MemoryBank.TIMEOUT)) {
      branches.kill("C");
      await()
          .atMost(MemoryBank.TIMEOUT)
          .until(() -> !ofA(connection, SHORT, true).getPeers(1).getConnected());
      Status before = ofA(connection, SHORT, true);
      await()
          .atMost(MemoryBank.TIMEOUT)
          .until(() -> ofA(connection, SHORT, true).getSent() > before.getSent() + 100);
      Peer c = ofA(connection, SHORT, true).getPeers(1);
      assertThat(c.getUnacknowledgedTransfers())
          .isEqualTo(before.getPeers(1).getUnacknowledgedTransfers());
    }
  }

  @Test
  void aSnapshotThatWaitsForAnOfflineBranchCanBeCanceled() throws Exception {
    branches.take(bank, 1);
    branches.kill("C");
    SnapshotProgress impatient =
        new SnapshotProgress() {
          private final long askedAt = System.nanoTime();

          @Override
          public void markers(SnapshotId id, int arrived, int markers, List<String> away) {}

          @Override
          public boolean isCancelled() {
            return System.nanoTime() - askedAt > 3_000_000_000L;
          }
        };
    try (BankConnection connection = connect(Duration.ofDays(1))) {
      BankSnapshot snapshot = connection.snapshot("A", impatient);
      assertThat(snapshot.snapshot().status()).isEqualTo(SnapshotStatus.INCOMPLETE);
      assertThat(snapshot.snapshot().reason()).isEqualTo("canceled (no report from C)");
      await()
          .atMost(MemoryBank.TIMEOUT)
          .until(() ->
              ofA(connection, SHORT, false).getOpenList().stream()
                  .noneMatch(open -> open.getSnapshot().equals("" + snapshot.snapshot().id())));
    }
  }

  @Test
  void progressIsReported() throws Exception {
    branches.take(bank, 1);
    branches.kill("C");
    List<String> events = new ArrayList<>();
    try (BankConnection connection = connect(Duration.ofSeconds(1))) {
      BankSnapshot snapshot =
          connection.snapshot(
              "A",
              (id, arrived, markers, away) ->
                  events.add("%s %d/%d without %s".formatted(id, arrived, markers, away)));
      assertThat(snapshot.snapshot().status()).isEqualTo(SnapshotStatus.INCOMPLETE);
      assertThat(events).contains(snapshot.snapshot().id() + " 2/6 without [C]");
    }
  }
}
