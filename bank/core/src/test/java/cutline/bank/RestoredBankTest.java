package cutline.bank;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.bank.config.BankDefinition;
import cutline.bank.controller.BankConnection;
import cutline.bank.controller.BankConnection.RestoreResult;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.wire.Refused;
import cutline.bank.wire.Reply;
import cutline.bank.wire.Request;
import cutline.bank.wire.RestoreEnded;
import cutline.bank.wire.RestoreSnapshot;
import cutline.bank.wire.Status;
import cutline.core.SnapshotId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class RestoredBankTest {

  private static final long TOTAL = 4_001;
  private static final long SECOND = 1_000_000_000;

  private final MemoryBank branches = new MemoryBank("A", "B", "C", "D");
  private final BankDefinition bank = branches.of(TOTAL);
  private BankConnection connection;

  @BeforeEach
  void connect() throws Exception {
    branches.take(bank, 1);
    connection = branches.connection(bank, MemoryBank.TIMEOUT);
  }

  @AfterEach
  void theBankStillRuns() throws Exception {
    connection.close();
    branches.take(bank, 5).assertExact(5);
    assertThat(branches.halted).isEmpty();
    branches.close();
  }

  /** Takes snapshots until one of them contains money in flight, and returns that snapshot. */
  private BankSnapshot snapshot() throws InterruptedException {
    BankSnapshot taken;
    do {
      taken = connection.snapshot("A", null);
      assertThat(taken.total()).isEqualTo(TOTAL);
    } while (taken.inFlightTotal().signum() == 0);
    return taken;
  }

  private static SnapshotId id(BankSnapshot snapshot) {
    return Objects.requireNonNull(snapshot.snapshot().id());
  }

  private void restore(String coordinator, BankSnapshot snapshot) throws InterruptedException {
    assertThat(connection.restore(coordinator, id(snapshot), MemoryBank.TIMEOUT))
        .isEqualTo(new RestoreResult(true, null));
  }

  private void awaitEpoch(long epoch) {
    await()
        .atMost(MemoryBank.TIMEOUT)
        .until(() -> {
          var statuses = connection.statuses(MemoryBank.TIMEOUT, false).values();
          return statuses.size() == bank.names().size()
              && statuses.stream().allMatch(status -> status.getEpoch() == epoch);
        });
  }

  /**
   * Returns the balances that the members will have once the snapshot's money in flight has
   * arrived.
   */
  private static Map<String, Long> balances(BankSnapshot snapshot) {
    Map<String, Long> balances = new TreeMap<>();
    snapshot.snapshot().states().forEach((name, state) -> balances.put(name, state.balance()));
    snapshot
        .snapshot()
        .channels()
        .forEach((channel, transfers) ->
            transfers.forEach(
                transfer -> balances.merge(channel.to(), transfer.amount(), Long::sum)));
    return balances;
  }

  private Map<String, Long> balances() throws InterruptedException {
    Map<String, Long> balances = new TreeMap<>();
    connection
        .statuses(MemoryBank.TIMEOUT, false)
        .forEach((name, status) -> balances.put(name, status.getBalance()));
    return balances;
  }

  @Test
  void aBusyBankIsRestoredAndContinues() throws Exception {
    for (int round = 1; round <= 5; round++) {
      BankSnapshot snapshot = snapshot();
      restore(bank.names().get(round % 4), snapshot);
      awaitEpoch(round);
      assertThat(branches.events)
          .contains("A restored " + id(snapshot), "D restored " + id(snapshot));
      BankSnapshot later = snapshot();
      assertThat(id(later)).isNotEqualTo(id(snapshot));
      RecordingListener.assertExact(later);
    }
  }

  @Test
  void everyMemberGetsItsPartOfTheSnapshot() throws Exception {
    BankSnapshot snapshot = snapshot();
    connection.pause(true);
    restore("C", snapshot);
    awaitEpoch(1);
    assertThat(balances()).isEqualTo(balances(snapshot));
    connection.pause(false);
    long sent = branches.status("A").getSent();
    await().atMost(MemoryBank.TIMEOUT).until(() -> branches.status("A").getSent() > sent);
    connection.pause(true);
    restore("A", snapshot);
    awaitEpoch(2);
    assertThat(balances()).isEqualTo(balances(snapshot));
    connection.pause(false);
  }

  @ParameterizedTest
  @ValueSource(strings = {"A", "B", "D"})
  void killsNeverLeaveAPartialRestore(String victim) throws Exception {
    BankSnapshot snapshot = snapshot();
    long epoch = 0;
    List<RestoreResult> results = new ArrayList<>();
    try (ExecutorService thread = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int round = 0; round < 5; round++) {
        branches.kill("C"); // The restore can't be decided until C is back.
        branches.commands.clear();
        Future<RestoreResult> result =
            thread.submit(() -> connection.restore("B", id(snapshot), MemoryBank.TIMEOUT));
        await("the votes of A and D")
            .atMost(MemoryBank.TIMEOUT)
            .until(() ->
                branches.commands.stream()
                        .filter(line -> line.contains("B is coordinating"))
                        .count()
                    == 2);
        branches.kill(victim);
        branches.restart("C");
        branches.restart(victim);
        RestoreResult ended = result.get();
        assertThat(ended.isKnown()).as(ended.failure()).isTrue();
        results.add(ended);
        epoch += ended.failure() == null ? 1 : 0;
        awaitEpoch(epoch);
        assertThat(connection.snapshot("C", null).total()).isEqualTo(TOTAL);
      }
    }
    assertThat(results).anyMatch(result -> result.failure() == null);
  }

  @Test
  void aRestoreNeedsAllMembers() throws Exception {
    BankSnapshot snapshot = snapshot();
    branches.kill("C");
    try (BankConnection hasty = branches.connection(bank, Duration.ofMillis(200))) {
      assertThat(hasty.restore("A", id(snapshot), MemoryBank.TIMEOUT))
          .isEqualTo(new RestoreResult(true, "no answer from C"));
      assertThat(hasty.restore("C", id(snapshot), Duration.ofMillis(200)).isKnown()).isFalse();
    }
    branches.restart("C");
    long sent = branches.status("C").getSent();
    await().atMost(MemoryBank.TIMEOUT).until(() -> branches.status("C").getSent() > sent);
    awaitEpoch(0);
    restore("A", snapshot);
    awaitEpoch(1);
  }

  /**
   * If a process dies right after a restore, it can't log the restore, so the next start must log
   * it.
   */
  @Test
  void aProcessLogsThatItStartsInALaterEpoch() throws Exception {
    branches.kill("C");
    branches.restart("C");
    restore("A", snapshot());
    awaitEpoch(1);
    assertThat(branches.events).noneMatch(line -> line.contains("started in epoch"));
    branches.kill("C");
    branches.restart("C");
    await()
        .atMost(MemoryBank.TIMEOUT)
        .untilAsserted(() -> assertThat(branches.events).contains("C started in epoch 1"));
  }

  @Test
  void aRepeatedRequestRestoresOnce() throws Exception {
    SnapshotId snapshot = id(snapshot());
    String request = connection.newRestoreRequest();
    for (int again = 0; again < 2; again++) {
      assertThat(
              connection.restore(request, "A", snapshot, OptionalInt.empty(), MemoryBank.TIMEOUT))
          .isEqualTo(new RestoreResult(true, null));
      awaitEpoch(1);
    }
    assertThat(connection.newRestoreRequest()).isNotEqualTo(request);
  }

  private static Request request(String requestId, String snapshot, long timeoutNanos) {
    return Request.newBuilder()
        .setRestoreSnapshot(
            RestoreSnapshot.newBuilder()
                .setRequest(requestId)
                .setSnapshot(snapshot)
                .setTimeoutNanos(timeoutNanos))
        .build();
  }

  private Reply ask(Request request) {
    try (RawConnection asker = new RawConnection(branches.transport("asker"), "A")) {
      return asker.ask(request);
    }
  }

  @Test
  void aRepeatedRequestReturnsTheSameRestore() throws Exception {
    String snapshot = id(snapshot()).toString();
    Reply ended =
        Reply.newBuilder()
            .setRestoreEnded(RestoreEnded.newBuilder().setRequest("mine").setSnapshot(snapshot))
            .build();
    for (int again = 0; again < 3; again++) {
      assertThat(ask(request("mine", snapshot, 20 * SECOND))).isEqualTo(ended);
      awaitEpoch(1);
    }
    branches.kill("A");
    branches.restart("A");
    assertThat(ask(request("mine", snapshot, 20 * SECOND))).isEqualTo(ended);
    awaitEpoch(1);
  }

  @Test
  void theAnswerGoesToTheLatestConnection() throws Exception {
    String snapshot = id(snapshot()).toString();
    branches.kill("D");
    try (RawConnection leaving = new RawConnection(branches.transport("asker"), "A")) {
      leaving.send(request("mine", snapshot, 20 * SECOND));
    }
    try (RawConnection asker = new RawConnection(branches.transport("asker"), "A")) {
      asker.send(request("mine", snapshot, 20 * SECOND));
      branches.restart("D");
      assertThat(asker.next().getRestoreEnded())
          .isEqualTo(RestoreEnded.newBuilder().setRequest("mine").setSnapshot(snapshot).build());
    }
    awaitEpoch(1);
  }

  @Test
  void anUnknownSnapshotCannotBeRestored() throws Exception {
    assertThat(connection.restore("A", SnapshotId.parse("A.1.99"), MemoryBank.TIMEOUT))
        .isEqualTo(
            new RestoreResult(
                true,
                "A doesn't have snapshot A.1.99; it keeps the last 16 complete ones of each initiator",
                true));
  }

  @ParameterizedTest
  @CsvSource({
    "'', A.1.1, 5",
    "mine, A.1, 5",
    "mine, '', 5",
    "mine, A.1.1, -1",
    "mine, A.1.1, 9223372036854775807"
  })
  void malformedRequestsAreRefused(String requestId, String snapshot, long timeoutNanos) {
    Refused refused = ask(request(requestId, snapshot, timeoutNanos)).getRefused();
    assertThat(refused.getCode()).isEqualTo(Refused.Code.INVALID);
    assertThat(refused.getSubject()).isEqualTo(requestId);
    assertThat(branches.status("A").getEpoch()).isZero();
  }

  @Test
  void aFreshBranchHasNothingToRestore() {
    try (MemoryBank fresh = new MemoryBank("A");
        RawConnection asker = new RawConnection(fresh.transport("asker"), "A")) {
      Refused refused = asker.ask(request("mine", "A.1.1", SECOND)).getRefused();
      assertThat(refused.getCode()).isEqualTo(Refused.Code.NOT_READY);
      assertThat(refused.getSubject()).isEqualTo("mine");
      assertThat(fresh.status("A").getPhase()).isEqualTo(Status.Phase.FRESH);
    }
  }
}
