package cutline.bank.branch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import cutline.bank.MemoryBank;
import cutline.bank.RawConnection;
import cutline.bank.config.BankDefinition;
import cutline.bank.controller.BankConnection;
import cutline.bank.controller.ControllerException;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.protocol.BankRequests;
import cutline.bank.wire.Request;
import cutline.bank.wire.Status;
import cutline.core.SnapshotId;
import cutline.runtime.memory.MemoryStore;
import cutline.runtime.store.Store;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class DurableBranchTest {

  private final MemoryBank branches = new MemoryBank("A", "B", "C", "D");
  private final BankDefinition bank = branches.of(4_001);

  @AfterEach
  void close() {
    branches.close();
  }

  private Status status(String name) {
    return branches.status(name);
  }

  @Test
  void aRestartedBranchResumes() throws Exception {
    branches.take(bank, 3).assertExact(3);
    for (String name : bank.names()) {
      branches.kill(name);
      branches.restart(name);
      Status back = status(name);
      assertThat(branches.events).anyMatch(line -> line.startsWith(name + " recovered with $"));
      assertThat(back.getPhase()).isEqualTo(Status.Phase.STARTED);
      assertThat(back.getBank()).isEqualTo(bank.id());
      await().atMost(MemoryBank.TIMEOUT).until(() -> status(name).getSent() > 5);
    }
    branches.take(bank, 10).assertExact(10).assertMoneyInFlightIn(0.3);
    assertThat(branches.halted).isEmpty();
  }

  @Test
  void snapshotsCompleteOnceADeadBranchRestarts() throws Exception {
    branches.take(bank, 1);
    try (ExecutorService thread = Executors.newVirtualThreadPerTaskExecutor();
        BankConnection connection = branches.connection(bank, MemoryBank.TIMEOUT)) {
      for (String name : bank.names()) {
        branches.kill(name);
        Future<BankSnapshot> snapshot = thread.submit(() -> connection.snapshot("B", null));
        if (!name.equals("B")) {
          await().atMost(MemoryBank.TIMEOUT).until(() -> status("B").getOpenCount() > 0);
        }
        branches.restart(name);
        assertThat(snapshot.get().snapshot().reason()).isNull();
        assertThat(snapshot.get().total()).isEqualTo(4_001);
      }
    }
  }

  @Test
  void allBranchesMayBeKilledAtOnce() throws Exception {
    branches.take(bank, 1);
    for (int round = 0; round < 5; round++) {
      bank.names().forEach(branches::kill);
      bank.names().forEach(branches::restart);
      branches.take(bank, 3).assertExact(3);
    }
  }

  @Test
  void transfersDoNotStartBecauseOfARestart() throws Exception {
    try (RawConnection asker = new RawConnection(branches.transport("asker"), "A")) {
      asker.ask(Request.newBuilder().setInitBranch(BankRequests.initBranch(bank, "A")).build());
    }
    branches.kill("A");
    branches.restart("A");
    assertThat(status("A").getPhase()).isEqualTo(Status.Phase.READY);
    assertThat(status("A").getBalance()).isEqualTo(1_001);
    branches.take(bank, 3).assertExact(3);
  }

  @Test
  void restartedBranchesRefuseAnotherTotal() throws Exception {
    branches.take(bank, 1);
    bank.names().forEach(branches::kill);
    bank.names().forEach(branches::restart);
    assertThatThrownBy(() -> branches.take(branches.of(5_000), 1))
        .isInstanceOf(ControllerException.class)
        .hasMessageContaining("this bank holds $4,001, not $5,000");
  }

  @Test
  void anotherBranchsStoreIsRefused() throws Exception {
    Store store = new MemoryStore();
    try (MemoryBank other = new MemoryBank()) {
      other.useStore("A", store);
      other.restart("A");
      try (RawConnection asker = new RawConnection(other.transport("asker"), "A")) {
        asker.ask(Request.newBuilder().setInitBranch(BankRequests.initBranch(bank, "A")).build());
      }
    }
    try (MemoryBank other = new MemoryBank()) {
      other.useStore("B", store);
      assertThatThrownBy(() -> other.restart("B"))
          .hasRootCauseMessage("it belongs to branch A, not B");
    }
  }

  @Test
  void theMoneySurvivesRestartsAndRestores() throws Exception {
    branches.take(bank, 5).assertExact(5).assertMoneyInFlightIn(0.3);
    branches.kill("C");
    branches.restart("C");
    branches.take(bank, 3).assertExact(3);
    try (BankConnection connection = branches.connection(bank, MemoryBank.TIMEOUT)) {
      SnapshotId id = Objects.requireNonNull(connection.snapshot("B", null).snapshot().id());
      branches.take(bank, 3).assertExact(3);
      await()
          .atMost(MemoryBank.TIMEOUT)
          .until(() -> connection.restore("A", id, MemoryBank.TIMEOUT).failure() == null);
      await()
          .atMost(MemoryBank.TIMEOUT)
          .until(() ->
              connection.statuses(MemoryBank.TIMEOUT, false).values().stream()
                  .allMatch(member -> member.getEpoch() == 1));
    }
    branches.kill("D");
    branches.restart("D");
    branches.take(bank, 5).assertExact(5).assertMoneyInFlightIn(0.3);
    assertThat(branches.halted).isEmpty();
  }
}
