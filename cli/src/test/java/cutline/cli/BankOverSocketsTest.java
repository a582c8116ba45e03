package cutline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.bank.config.BankDefinition;
import cutline.bank.domain.BankSnapshot;
import cutline.cli.testing.SocketBank;
import cutline.operations.TransportProtocol;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("long")
class BankOverSocketsTest {

  @ParameterizedTest(name = "{0}, {1} branches, {2} snapshots")
  @CsvSource({"TCP, 2, 10", "TCP, 8, 12", "UDP, 4, 20"})
  void snapshotsInQuickSuccessionAreExact(TransportProtocol protocol, int branches, int snapshots)
      throws Exception {
    try (SocketBank bank = new SocketBank(protocol, branches)) {
      List<BankSnapshot> taken = bank.takeExact(bank.of(1_000L * branches), snapshots);
      long inFlight =
          taken.stream().filter(snapshot -> snapshot.inFlightTotal().signum() > 0).count();
      assertThat(inFlight).isGreaterThanOrEqualTo(snapshots * 3L / 10);
      assertThat(taken)
          .allSatisfy(snapshot ->
              assertThat(snapshot.snapshot().markers()).isEqualTo(branches * (branches - 1)));
      // On a busy machine, the first attempt to connect may fail.
      assertThat(bank.warnings)
          .allMatch(warning -> warning.matches(".*(before answering|did not answer within).*"));
      assertThat(bank.halted).isEmpty();
    }
  }

  @Test
  void aBankMayHaveASingleBranch() throws Exception {
    try (SocketBank bank = new SocketBank(1)) {
      assertThat(bank.takeExact(bank.of(4_001), 5))
          .allSatisfy(snapshot -> assertThat(snapshot.balanceTotal()).isEqualTo(4_001));
    }
  }

  @ParameterizedTest
  @CsvSource({"0", "1", "4001", "9223372036854775807"})
  void aBankMayHaveAnyTotal(long total) throws Exception {
    try (SocketBank bank = new SocketBank(4)) {
      bank.takeExact(bank.of(total), 3);
    }
  }

  @ParameterizedTest
  @EnumSource
  void tenControllersTakeSnapshotsAtOnce(TransportProtocol protocol) throws Exception {
    try (SocketBank bank = new SocketBank(protocol, 4);
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      BankDefinition definition = bank.of(4_000);
      List<Future<List<BankSnapshot>>> runs = new ArrayList<>();
      for (int controller = 0; controller < 10; controller++) {
        Callable<List<BankSnapshot>> run = () -> bank.takeExact(definition, 6);
        runs.add(threads.submit(run));
      }
      List<String> ids = new ArrayList<>();
      for (Future<List<BankSnapshot>> run : runs) {
        run.get().forEach(snapshot -> ids.add(String.valueOf(snapshot.snapshot().id())));
      }
      assertThat(ids).hasSize(60).doesNotHaveDuplicates();
    }
  }
}
