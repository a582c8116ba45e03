package cutline.bank.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import cutline.bank.MemoryBank;
import cutline.bank.RawConnection;
import cutline.bank.RecordingListener;
import cutline.bank.archive.SnapshotJson;
import cutline.bank.config.BankDefinition;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.protocol.BankRequests;
import cutline.bank.wire.Request;
import cutline.core.SnapshotStatus;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class LostBranchTest {

  private static final Duration SHORT = Duration.ofSeconds(1);

  /**
   * With this seed, the controller would choose A to initiate the second snapshot, and C the third.
   */
  private static final long THEN_A_THEN_C = 2;

  private final MemoryBank branches = new MemoryBank("A", "B", "C");
  private final BankDefinition bank = branches.of(3_000);
  private final Set<String> awaited = new HashSet<>();

  @AfterEach
  void close() {
    branches.close();
  }

  private List<BankSnapshot> take(int count, Consumer<Integer> meanwhile) throws Exception {
    RecordingListener taken = new RecordingListener();
    ControllerListener log =
        new ControllerListener() {
          @Override
          public SnapshotProgress taking() {
            return (_, _, _, missing) -> awaited.addAll(missing);
          }

          @Override
          public void running(BankDefinition running, boolean attached) {
            meanwhile.accept(0);
          }

          @Override
          public void snapshot(BankSnapshot snapshot) {
            taken.snapshot(snapshot);
            meanwhile.accept(taken.snapshots.size());
          }
        };
    Duration timeout = Duration.ofSeconds(3); // The first snapshot must finish on a busy machine.
    ControllerSettings options =
        new ControllerSettings(count, Duration.ZERO, timeout, THEN_A_THEN_C);
    try (Controller controller = branches.controller(bank, options, log)) {
      controller.takeSnapshots(controller.initBranches());
    }
    return taken.snapshots;
  }

  @Test
  void aSnapshotWithoutABranchIsIncompleteAndNamesIt() throws Exception {
    List<BankSnapshot> snapshots =
        take(
            3,
            number -> {
              if (number == 1) {
                branches.kill("C");
              }
            });
    RecordingListener.assertExact(snapshots.getFirst());
    snapshots.subList(1, 3).forEach(lost -> assertIncomplete(lost, "no report from C"));
  }

  @Test
  void branchesThatCannotReachEachOtherAreNamed() throws Exception {
    branches.firewalled.add("C");
    assertIncomplete(take(1, _ -> {}).getFirst(), "no connection between A and C, B and C");
    assertThat(awaited).contains("a connection between A and C, B and C");
  }

  private static void assertIncomplete(BankSnapshot lost, String reason) {
    assertThat(lost.snapshot().id()).as("the initiator has answered").isNotNull();
    assertThat(lost.snapshot().status()).isEqualTo(SnapshotStatus.INCOMPLETE);
    assertThat(lost.snapshot().reason()).isEqualTo(reason);
    assertThat(lost.isInconsistent()).isFalse();
    assertThat(SnapshotJson.line(lost)).contains("\"total\":null", "\"consistent\":null");
  }

  @Test
  void aBranchThatLostItsStateIsNamed() throws Exception {
    branches.take(bank, 1).assertExact(1);
    branches.kill("C");
    branches.start("C");
    assertThatThrownBy(() -> branches.take(bank, 1))
        .isInstanceOfSatisfying(
            ControllerException.class,
            e -> assertThat(e.kind()).isEqualTo(ControllerException.Kind.LOST_STATE))
        .hasMessage("C has lost its state, but the bank is running");
  }

  @Test
  void aBranchThatLosesItsStateDuringARunIsNamed() throws Exception {
    List<BankSnapshot> snapshots =
        take(
            3,
            number -> {
              if (number == 1) {
                branches.kill("B");
                branches.start("B");
              }
            });
    RecordingListener.assertExact(snapshots.getFirst());
    assertThat(snapshots.subList(1, 3))
        .allSatisfy(lost -> {
          assertThat(lost.snapshot().isComplete()).isFalse();
          assertThat(lost.snapshot().reason()).isNotNull();
        });
  }

  /** C has lost its state, but A and B remember the messages from C. */
  @Test
  void aBranchThatGotItsShareTwiceIsRefusedByItsPeers() throws Exception {
    branches.take(bank, 1);
    branches.kill("C");
    branches.start("C");
    try (RawConnection asker = new RawConnection(branches.transport("asker"), "C")) {
      asker.ask(Request.newBuilder().setInitBranch(BankRequests.initBranch(bank, "C")).build());
    }
    await()
        .atMost(MemoryBank.TIMEOUT)
        .until(() -> branches.warnings.stream().anyMatch(LostBranchTest::tellsOfALostState));
    assertThat(branches.take(bank, 1, SHORT).snapshots)
        .allSatisfy(lost -> assertThat(lost.snapshot().isComplete()).isFalse());
  }

  private static boolean tellsOfALostState(String warning) {
    return warning.startsWith("C was started with an empty store");
  }

  @Test
  void unreachableBranchesAreNamed() {
    branches.kill("B");
    branches.kill("C");
    assertThatThrownBy(() -> branches.take(bank, 1, SHORT))
        .isInstanceOfSatisfying(
            ControllerException.class,
            e -> assertThat(e.kind()).isEqualTo(ControllerException.Kind.UNREACHABLE))
        .hasMessage(
            "no answer within 1s from B (memory:2): no process is listening as B, C (memory:3): no process is listening as C");
  }

  /** Takes three snapshots. Calls {@code waiting} when the controller first waits for a branch. */
  private RecordingListener takeWhen(Consumer<List<String>> waiting) throws Exception {
    RecordingListener taken = new RecordingListener();
    ControllerListener log =
        new ControllerListener() {
          @Override
          public void waiting(List<String> names) {
            if (taken.waitings.isEmpty()) {
              waiting.accept(names);
            }
            taken.waiting(names);
          }

          @Override
          public void running(BankDefinition running, boolean attached) {}

          @Override
          public void snapshot(BankSnapshot snapshot) {
            taken.snapshot(snapshot);
          }
        };
    try (Controller controller =
        branches.controller(bank, branches.options(3, MemoryBank.TIMEOUT), log)) {
      controller.takeSnapshots(controller.initBranches());
    }
    assertThat(taken.waitings).isNotEmpty();
    return taken;
  }

  @Test
  void aBranchMayStartLater() throws Exception {
    branches.kill("C");
    RecordingListener taken =
        takeWhen(names -> {
          assertThat(names).containsExactly("C");
          branches.start("C");
        });
    assertThat(taken.waitings).hasSize(1);
    taken.assertExact(3);
  }

  /**
   * A and B report that they have no money yet. By the time C answers, another controller has given
   * out money to all three. The first controller must not conclude that A and B have lost their
   * money.
   */
  @Test
  void aConcurrentInitializationIsNotMistakenForLostState() throws Exception {
    branches.kill("C");
    takeWhen(
            _ -> {
              branches.start("C");
              initByAnotherController();
            })
        .assertExact(3);
  }

  private void initByAnotherController() {
    try {
      branches.take(bank, 1).assertExact(1);
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }
}
