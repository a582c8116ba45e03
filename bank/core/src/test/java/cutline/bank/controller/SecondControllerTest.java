package cutline.bank.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import cutline.bank.MemoryBank;
import cutline.bank.RawConnection;
import cutline.bank.RecordingListener;
import cutline.bank.config.BankDefinition;
import cutline.bank.controller.ControllerException.Kind;
import cutline.bank.domain.DurationRange;
import cutline.bank.domain.TrafficSettings;
import cutline.bank.protocol.BankRequests;
import cutline.bank.wire.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class SecondControllerTest {

  private static final TrafficSettings OTHER_TRAFFIC =
      TrafficSettings.irregular(
          Duration.ofMillis(200),
          new DurationRange(Duration.ofMillis(1), Duration.ofMillis(500)),
          100,
          7);

  private final MemoryBank branches = new MemoryBank("A", "B", "C", "D");
  private final BankDefinition bank = branches.of(4_000);

  @AfterEach
  void snapshotsAreExact() throws Exception {
    branches.take(bank, 5).assertExact(5);
    branches.close();
  }

  /**
   * The message starts with the name of the branch that answered first, so any name is accepted.
   */
  private static void assertRefused(Kind kind, String message, ThrowingCallable run) {
    assertThatThrownBy(run)
        .isInstanceOfSatisfying(
            ControllerException.class, e -> assertThat(e.kind()).isEqualTo(kind))
        .hasMessageMatching("[ABCD]" + Pattern.quote(message));
  }

  @Test
  void controllersOfTheSameBankShareIt() throws Exception {
    assertThat(branches.take(bank, 2).attached).isFalse();
    assertThat(branches.take(bank, 2).assertExact(2).attached).isTrue();
  }

  @Test
  void theLastControllersPaceAppliesAlsoAfterARestart() throws Exception {
    TrafficSettings idle = TrafficSettings.irregular(Duration.ofDays(1), DurationRange.NONE, 1, 7);
    branches.take(BankDefinition.ofBranches(4_000, bank.members(), idle), 1);
    assertThat(branches.status("A").getSent()).isZero();
    branches.take(bank, 1);
    await().atMost(MemoryBank.TIMEOUT).until(() -> branches.status("A").getSent() > 5);
    branches.kill("A");
    branches.restart("A");
    await().atMost(MemoryBank.TIMEOUT).until(() -> branches.status("A").getSent() > 5);
  }

  /** If each controller gave the odd dollar to its own first branch, the bank would have $4,002. */
  @Test
  void aReorderedFileFinishesAndResumesTheSameBank() throws Exception {
    try (MemoryBank other = new MemoryBank("A", "B");
        RawConnection killed = new RawConnection(other.transport("controller"), "A")) {
      killed.ask(
          Request.newBuilder()
              .setInitBranch(BankRequests.initBranch(other.of(4_001), "A"))
              .build());
      other.take(other.of(4_001, List.of("B", "A")), 2).assertExact(2);
      other.take(other.of(4_001), 2).assertExact(2);
    }
  }

  @Test
  void anotherTotalIsRefused() throws Exception {
    branches.take(bank, 1);
    assertRefused(
        Kind.OTHER_SETTINGS,
        ": this bank holds $4,000, not $8,000",
        () -> branches.take(branches.of(8_000), 1));
  }

  @Test
  void anotherFileIsRefused() throws Exception {
    branches.take(bank, 1);
    branches.start("E");
    Map<String, BankDefinition> differences = new LinkedHashMap<>();
    differences.put("this bank also has a branch D", branches.of(4_000, List.of("A", "B", "C")));
    differences.put("this bank has no branch E", branches.of(4_000));
    differences.put(
        "this bank wasn't started from a snapshot",
        bank.withOrigin("00000000-A.1.1", List.of(4_000L, 0L, 0L, 0L)));
    differences.forEach((difference, other) ->
        assertRefused(Kind.OTHER_SETTINGS, ": " + difference, () -> branches.take(other, 1)));
  }

  @Test
  void swappedAddressesAreNoticed() {
    BankDefinition confused = branches.of(4_000, List.of("A", "B"));
    assertRefused(
        Kind.CONFLICT,
        " (memory:2): this is branch A",
        () -> {
          RecordingListener taken = new RecordingListener();
          try (Controller controller =
              branches.controller(
                  confused,
                  branches.options(1, MemoryBank.TIMEOUT),
                  (_, dialer) -> branches.transport("second").dial("A", dialer),
                  taken)) {
            controller.takeSnapshots(controller.initBranches());
          }
        });
  }

  @Test
  void otherTrafficIsNotAnotherBank() throws Exception {
    branches.take(bank, 1);
    BankDefinition busier = BankDefinition.ofBranches(4_000, bank.members(), OTHER_TRAFFIC);
    assertThat(branches.take(busier, 3).assertExact(3).attached).isTrue();
  }

  @RepeatedTest(10)
  void oneOfTwoConcurrentControllersWins() throws Exception {
    try (MemoryBank contested = new MemoryBank("A", "B", "C");
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      CyclicBarrier together = new CyclicBarrier(2);
      List<Future<RecordingListener>> runs = new ArrayList<>();
      for (BankDefinition wanted :
          List.of(
              contested.of(3_000, List.of("A", "B", "C")),
              contested.of(6_000, List.of("C", "B", "A")))) {
        Callable<RecordingListener> run =
            () -> {
              together.await();
              return contested.take(wanted, 3);
            };
        runs.add(threads.submit(run));
      }
      int winners = 0;
      for (Future<RecordingListener> run : runs) {
        try {
          run.get().assertExact(3);
          winners++;
        } catch (ExecutionException e) {
          assertThat(e)
              .cause()
              .isInstanceOf(ControllerException.class)
              .hasMessageMatching("[ABC]: this bank holds \\$[36],000, not \\$[36],000");
        }
      }
      assertThat(winners).isEqualTo(1);
    }
  }

  @RepeatedTest(5)
  void concurrentControllersWithTheSameFileAgreeOnAnId() throws Exception {
    Callable<RecordingListener> run = () -> branches.take(branches.of(4_000), 2);
    try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
      for (Future<RecordingListener> each : threads.invokeAll(List.of(run, run))) {
        each.get().assertExact(2);
      }
    }
  }

  @Test
  void branchesOfTwoBanksWithTheSameFileAreRefused() throws Exception {
    branches.take(bank, 1);
    try (MemoryBank others = new MemoryBank("A", "B", "C", "D");
        Controller mixed =
            branches.controller(
                bank,
                branches.options(1, MemoryBank.TIMEOUT),
                (name, dialer) ->
                    (name.equals("C") ? others : branches).transport("mixed").dial(name, dialer),
                new RecordingListener())) {
      others.take(others.of(4_000), 1);
      assertThatThrownBy(mixed::initBranches)
          .hasMessageContaining("different banks: A (memory:1), C (memory:3)");
    }
  }

  @Test
  void aControllerOfAnEarlierBankGetsNoSnapshot() throws Exception {
    branches.take(bank, 1);
    try (BankConnection earlier = branches.connection(branches.of(4_000), MemoryBank.TIMEOUT)) {
      assertThat(earlier.snapshot("A", null).snapshot().reason()).contains("another bank");
    }
  }
}
