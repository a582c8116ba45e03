package cutline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.bank.config.BankDefinition;
import cutline.bank.controller.BankConnection;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.domain.DurationRange;
import cutline.bank.domain.TrafficSettings;
import cutline.cli.testing.Program;
import cutline.cli.testing.SocketBank;
import cutline.operations.supervisor.LocalBank;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("endurance")
class LongRunsIT {

  private static final Duration RUN = Duration.ofSeconds(Long.getLong("cutline.long.seconds", 60));

  private final Queue<BankSnapshot> taken = new ConcurrentLinkedQueue<>();

  @AfterEach
  void assertAllWereExactAndManyHadMoneyInFlight() {
    assertThat(taken).allSatisfy(SocketBank::assertExact);
    assertThat(taken.size()).isGreaterThan(10);
    assertThat(taken.stream().filter(each -> each.inFlightTotal().signum() > 0).count())
        .isGreaterThanOrEqualTo(taken.size() * 3L / 10);
  }

  private Void run(Callable<Collection<BankSnapshot>> snapshots) throws Exception {
    long end = System.nanoTime() + RUN.toNanos();
    while (System.nanoTime() < end) {
      taken.addAll(snapshots.call());
    }
    return null;
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 16})
  void branchesInSeparateProcesses(int branches) throws Exception {
    BankDefinition definition =
        BankDefinition.ofBranches(
            1_000L * branches, LocalBank.members(branches), SocketBank.TRAFFIC);
    try (LocalBank bank = new LocalBank(definition, Program.command(), List.of(), _ -> {}, false)) {
      bank.initBranches();
      try (BankConnection connection = bank.connect(SocketBank.TIMEOUT)) {
        run(() -> List.of(connection.snapshot("A", null)));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"64, 1", "16, 10"})
  void branchesInThisJvm(int branches, int controllers) throws Exception {
    try (SocketBank bank = new SocketBank(branches);
        ExecutorService threads = Executors.newCachedThreadPool()) {
      // All branches share one thread, so a larger bank makes no more transfers in total.
      TrafficSettings traffic =
          TrafficSettings.irregular(
              Duration.ofMillis(branches),
              new DurationRange(Duration.ZERO, Duration.ofMillis(50)),
              100,
              7);
      BankDefinition definition =
          BankDefinition.ofBranches(1_000L * branches, bank.members(), traffic);
      Callable<Void> controller = () -> run(() -> bank.take(definition, 20));
      for (Future<Void> run : threads.invokeAll(Collections.nCopies(controllers, controller))) {
        run.get();
      }
    }
  }
}
