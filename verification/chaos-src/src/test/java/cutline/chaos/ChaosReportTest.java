package cutline.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.bank.domain.BankSnapshot;
import cutline.bank.wire.LedgerEntry;
import cutline.bank.wire.OpenSnapshot;
import cutline.bank.wire.Peer;
import cutline.bank.wire.Status;
import cutline.cli.command.ExitCode;
import cutline.cli.testing.Snapshots;
import cutline.core.SnapshotStatus;
import cutline.operations.TransportProtocol;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SequencedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ChaosReportTest {

  private static final List<String> NAMES = List.of("B", "A");

  private final List<ChaosReport.Taken> taken = new ArrayList<>();
  private final SequencedMap<String, Status> statuses = new TreeMap<>();

  @BeforeEach
  void createAHealthyBank() {
    says("A", 900, 7, 5);
    says("B", 1_100, 5, 7);
    add(exact(), false);
  }

  private void says(String name, long balance, long sent, long applied) {
    says(name, balance, sent, applied, 0, 0);
  }

  private void says(
      String name, long balance, long sent, long applied, long missing, long repeated) {
    LedgerEntry entry =
        LedgerEntry.newBuilder()
            .setSent(sent)
            .setApplied(applied)
            .setMissing(missing)
            .setRepeated(repeated)
            .build();
    statuses.put(
        name,
        Status.newBuilder()
            .setName(name)
            .setBalance(balance)
            .addPeers(Peer.newBuilder().setName(name.equals("A") ? "B" : "A").setLedger(entry))
            .build());
  }

  private static BankSnapshot exact() {
    return new Snapshots().balance("A", 3_900).inFlight("A", "B", 100).complete(4_000);
  }

  private ChaosReport report() {
    return new ChaosReport(
        TransportProtocol.TCP,
        2,
        3,
        ChaosPlan.of(3, NAMES, 5),
        2_000,
        Duration.ofSeconds(61),
        taken,
        ChaosAudit.of(NAMES, statuses));
  }

  private void add(BankSnapshot snapshot, boolean late) {
    taken.add(new ChaosReport.Taken(snapshot, late));
  }

  @Test
  void reportsThatEverythingIsExact() {
    assertThat(report().exitCode()).isEqualTo(ExitCode.OK);
    assertThat(report().json())
        .startsWith("{\"schema\":\"cutline.chaos/1\",\"branches\":2,\"seed\":3,\"kills\":5,")
        .contains("\"snapshotsCompleted\":1,\"withMoneyInFlight\":1,\"inconsistent\":0,")
        .contains("\"transfers\":12,\"lost\":0,\"duplicated\":0,\"finalTotal\":2000,")
        .endsWith("\"seconds\":61,\"transport\":\"tcp\"}");
    assertThat(report().lines())
        .contains("finalTotal                2,000")
        .last()
        .isEqualTo("✓ exact");
  }

  @Test
  void countsTransfersThatNeverArrived() {
    says("B", 1_100, 5, 6);
    assertThat(report().audit().lost()).isEqualTo(1);
    assertThat(report().audit().duplicated()).isZero();
    assertThat(report().exitCode()).isEqualTo(ExitCode.INCONSISTENT);
  }

  /** A lost transfer on one channel must not cancel out a duplicated transfer on another. */
  @Test
  void countsTransfersThatArrivedTwice() {
    says("A", 900, 7, 7);
    says("B", 1_100, 5, 6);
    assertThat(report().audit().lost()).isEqualTo(1);
    assertThat(report().audit().duplicated()).isEqualTo(2);
  }

  @Test
  void countsLostAndDuplicatedTransfersOfTheSameChannel() {
    says("B", 1_100, 5, 7, 1, 1);
    assertThat(report().audit().lost()).isEqualTo(1);
    assertThat(report().audit().duplicated()).isEqualTo(1);
    assertThat(report().exitCode()).isEqualTo(ExitCode.INCONSISTENT);
  }

  @Test
  void aBranchWithoutALedgerIsAFailure() {
    statuses.put("B", Status.newBuilder().setBalance(1_100).addPeers(Peer.newBuilder()).build());
    assertThat(report().exitCode()).isEqualTo(ExitCode.INCONSISTENT);
    assertThat(report().lines()).contains("✗ no ledger from B");
  }

  @Test
  void noticesMissingMoneyEvenIfTheLedgersMatch() {
    says("A", 899, 7, 5);
    assertThat(report().audit().lost()).isZero();
    assertThat(report().exitCode()).isEqualTo(ExitCode.INCONSISTENT);
    assertThat(report().lines()).last().asString().startsWith("✗");
  }

  @Test
  void aBranchThatDoesNotAnswerIsAFailure() {
    statuses.remove("B");
    assertThat(report().exitCode()).isEqualTo(ExitCode.INCONSISTENT);
    assertThat(report().lines()).contains("✗ no ledger from B");
  }

  @Test
  void anInconsistentSnapshotOutranksEverything() {
    add(new Snapshots().balance("A", 3_960).complete(4_000), false);
    add(exact(), true);
    assertThat(report().exitCode()).isEqualTo(ExitCode.INCONSISTENT);
    assertThat(report().lines()).anyMatch(line -> line.endsWith("less than the total of $4,000"));
  }

  @Test
  void aSnapshotMayBeIncompleteButNotLate() {
    add(new Snapshots().without(SnapshotStatus.INCOMPLETE, "no report from B"), false);
    add(new Snapshots().without(SnapshotStatus.ABORTED, "A is busy"), false);
    assertThat(report().exitCode()).isEqualTo(ExitCode.OK);
    add(new Snapshots().without(SnapshotStatus.INCOMPLETE, "no report from B"), true);
    assertThat(report().exitCode()).isEqualTo(ExitCode.INCOMPLETE);
    assertThat(report().json())
        .contains("\"snapshotsIncomplete\":2,\"snapshotsAborted\":1,")
        .contains("\"snapshotsLate\":1,\"snapshotsUndecided\":0,");
  }

  @Test
  void countsOpenSnapshotsAsNotEnded() {
    OpenSnapshot open = OpenSnapshot.newBuilder().setSnapshot("A.1.3").build();
    statuses.replaceAll((_, status) -> status.toBuilder().addOpen(open).build());
    assertThat(report().audit().open()).containsExactly("A.1.3");
    assertThat(report().json()).contains("\"snapshotsLate\":0,\"snapshotsUndecided\":1,");
    assertThat(report().exitCode()).isEqualTo(ExitCode.INCOMPLETE);
  }

  @Test
  void aRunWithoutACompleteSnapshotIsAFailure() {
    taken.clear();
    assertThat(report().exitCode()).isEqualTo(ExitCode.INCOMPLETE);
  }
}
