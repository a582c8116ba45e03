package cutline.cli.text;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.bank.domain.BankSnapshot;
import cutline.cli.testing.Snapshots;
import cutline.core.SnapshotStatus;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotTextTest {

  private static String text(BankSnapshot snapshot) {
    return String.join("\n", SnapshotText.lines(snapshot)) + "\n";
  }

  @Test
  void showsAnExactSnapshot() {
    BankSnapshot snapshot =
        new Snapshots()
            .balance("A", 812)
            .balance("B", 1_043)
            .balance("C", 967)
            .balance("D", 790)
            .inFlight("A", "B", 100, 20)
            .inFlight("C", "A", 38)
            .inFlight("D", "C", 230)
            .complete(4_000);
    assertThat(text(snapshot))
        .isEqualTo(
            """
            Snapshot A.1.7 from A took 4.9 ms and 12 markers
              balances   $3,612  A has $812, B has $1,043, C has $967, D has $790
              in flight    $388  $120 from A to B (2 transfers: $100, $20)
                                 $38 from C to A
                                 $230 from D to C
              total      $4,000  ✓ exact
            """);
  }

  @Test
  void showsASnapshotOfClients() {
    BankSnapshot snapshot =
        new Snapshots()
            .balance("1", 972)
            .balance("2", 1_012)
            .balance("3", 976)
            .inFlight("1", "3", 28, 12)
            .complete(3_000);
    assertThat(SnapshotText.ofClients(snapshot))
        .containsExactly(
            "Snapshot A.1.7 from Client A took 4.9 ms",
            "Client 1: $972  Client 2: $1,012  Client 3: $976",
            "$28 is being sent from Client 1 to Client 3",
            "$12 is being sent from Client 1 to Client 3",
            "Balances: $2,960  On the fly: $40",
            "Total: $3,000 of $3,000 ✓ exact");
  }

  @Test
  void showsMissingMoney() {
    BankSnapshot snapshot = new Snapshots().balance("A", 3_655).balance("B", 0).complete(4_000);
    assertThat(text(snapshot))
        .isEqualTo(
            """
            Snapshot A.1.7 from A took 4.9 ms and 2 markers
              balances   $3,655  A has $3,655, B has $0
              in flight      $0
              total      $3,655  ✗ the balances hold $3,655 and the channels hold $0: $345 less than the total of $4,000
            """);
  }

  @Test
  void sixteenBranches() {
    Snapshots snapshot = new Snapshots();
    for (int branch = 10; branch < 26; branch++) {
      snapshot.balance("branch-" + branch, 1_000_000L + branch);
    }
    snapshot.inFlight("branch-10", "branch-25", 1, 2, 3);
    snapshot.inFlight("branch-11", "branch-12", 1, 2, 3, 4);
    snapshot.inFlight("branch-25", "branch-10", 9_999_999);
    assertThat(text(snapshot.complete(26_000_295, Duration.ofMillis(1_234))))
        .isEqualTo(
            """
            Snapshot A.1.7 from A took 1.2 s and 240 markers
              balances   $16,000,280  branch-10 has $1,000,010, branch-11 has $1,000,011
                                      branch-12 has $1,000,012, branch-13 has $1,000,013
                                      branch-14 has $1,000,014, branch-15 has $1,000,015
                                      branch-16 has $1,000,016, branch-17 has $1,000,017
                                      branch-18 has $1,000,018, branch-19 has $1,000,019
                                      branch-20 has $1,000,020, branch-21 has $1,000,021
                                      branch-22 has $1,000,022, branch-23 has $1,000,023
                                      branch-24 has $1,000,024, branch-25 has $1,000,025
              in flight  $10,000,015  $6 from branch-10 to branch-25 (3 transfers: $1, $2, $3)
                                      $10 from branch-11 to branch-12 (4 transfers)
                                      $9,999,999 from branch-25 to branch-10
              total      $26,000,295  ✓ exact
            """);
  }

  @Test
  void oneBranchWithoutMoney() {
    assertThat(text(new Snapshots().balance("A", 0).complete(0, Duration.ZERO)))
        .isEqualTo(
            """
            Snapshot A.1.7 from A took 0.0 ms and 0 markers
              balances   $0  A has $0
              in flight  $0
              total      $0  ✓ exact
            """);
  }

  @Test
  void theLargestNumbersAreNotWrapped() {
    BankSnapshot snapshot =
        new Snapshots()
            .balance("A", Long.MAX_VALUE)
            .balance("B", Long.MAX_VALUE)
            .inFlight("A", "B", Long.MAX_VALUE, Long.MAX_VALUE)
            .complete(Long.MAX_VALUE);
    assertThat(text(snapshot))
        .contains(
            "balances   $18,446,744,073,709,551,614",
            "$18,446,744,073,709,551,614 from A to B",
            "total      $36,893,488,147,419,103,228  ✗");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "INCOMPLETE | no report from C | Snapshot INCOMPLETE: no report from C. No total.",
        "ABORTED | A is busy | Snapshot ABORTED: A is busy. No total."
      })
  void explainsWhyThereIsNoTotal(SnapshotStatus status, String reason, String line) {
    BankSnapshot snapshot = new Snapshots().balance("A", 4_000).without(status, reason);
    assertThat(text(snapshot)).isEqualTo(line + "\n");
  }

  @ParameterizedTest
  @CsvSource({
    "0, 0.0 ms",
    "49999, 0.0 ms",
    "50000, 0.1 ms",
    "4873000, 4.9 ms",
    "999000000, 999.0 ms",
    "1000000000, 1.0 s",
    "61250000000, 61.3 s"
  })
  void roundsDurations(long nanos, String text) {
    BankSnapshot snapshot = new Snapshots().balance("A", 1).complete(1, Duration.ofNanos(nanos));
    assertThat(SnapshotText.lines(snapshot).getFirst()).contains(" took " + text);
  }
}
