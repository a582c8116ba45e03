package cutline.cli.grade;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.grade.Recording.Message;
import cutline.cli.terminal.Colors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class GradeReportTest {

  private final Script bank = new Script("A", "B");

  /** Takes a snapshot while $5 is in flight. A returns {@code channel} for it. */
  private void takeSnapshot(long snapshot, long channel) {
    Message money = bank.pay("B", "A", 5);
    bank.start("A", snapshot)
        .arrive(bank.mark("A", "B", snapshot), money)
        .arrive(bank.mark("B", "A", snapshot))
        .returned("A", snapshot, Script.OPENING + 5 * (snapshot - 1), channel)
        .returned("B", snapshot, Script.OPENING - 5 * snapshot, 0);
  }

  private RoundResult result(Round round, boolean usesPorts, Fault... obstacles) {
    Audit audit = bank.audit();
    List<Fault> faults = new ArrayList<>(audit.faults());
    faults.addAll(List.of(obstacles));
    return new RoundResult(
        round, audit, List.of(obstacles).stream().findFirst(), faults, usesPorts);
  }

  private static String summary(RoundResult... results) {
    return new GradeReport(List.of(results)).lines(Colors.NONE).getLast();
  }

  @Test
  void aBankThatGetsStuckAfterAGoodSnapshotDoesNotPass() {
    takeSnapshot(1, 5);
    assertThat(summary(result(Round.LATE, false))).isEqualTo("1 of 5 rounds passed");
    bank.start("A", 2).ask("A", 2);
    assertThat(summary(result(Round.LATE, false))).isEqualTo("1 of 5 rounds passed");
    bank.sleep(Duration.ofSeconds(15)).arrive(bank.pay("A", "B", 1));
    assertThat(summary(result(Round.LATE, false))).isEqualTo("0 of 5 rounds passed: not certain");
  }

  @Test
  void aBankWhoseControllerHangsDoesNotPass() {
    takeSnapshot(1, 5);
    bank.sleep(Duration.ofSeconds(40)).arrive(bank.pay("A", "B", 1));
    assertThat(summary(result(Round.LATE, false))).isEqualTo("0 of 5 rounds passed: not certain");
  }

  @Test
  void aBankThatUsesPortsIsNotBlamed() {
    takeSnapshot(1, 0);
    assertThat(summary(result(Round.LATE, false)))
        .isEqualTo("0 of 5 rounds passed: money in flight not recorded");
    assertThat(summary(result(Round.LATE, true)))
        .isEqualTo("0 of 5 rounds passed: can't be graded");
  }

  @Test
  void theTotalIsCheckedOnlyIfEveryBranchHasStarted() {
    assertThat(check(List.of("A", "B")))
        .extracting(Fault::mistake)
        .containsExactly(Mistake.WRONG_TOTAL);
    assertThat(check(List.of("A", "B", "C", "D"))).isEmpty();
  }

  private List<Fault> check(List<String> branches) {
    return RoundResult.of(Round.LATE, bank.audit(branches), Optional.empty(), "", false).faults();
  }

  @Test
  void aBankThatNeverWorksMayStillReadMessagesOneByOne() {
    bank.start("A", 1);
    Fault standstill = new Fault(Mistake.STOPPED, "A", "the branches stopped sending money");
    assertThat(summary(result(Round.LATE, false), result(Round.SEGMENTS, false, standstill)))
        .isEqualTo("0 of 5 rounds passed: transfers stop");
  }

  @Test
  void aBankThatStopsInMostRoundsMayStillReadMessagesOneByOne() {
    takeSnapshot(1, 5);
    Fault standstill = new Fault(Mistake.STOPPED, "A", "the branches stopped sending money");
    assertThat(
            summary(
                result(Round.UNDISTURBED, false, standstill),
                result(Round.LATE, false, standstill),
                result(Round.OVERTAKING, false),
                result(Round.SEGMENTS, false, standstill)))
        .isEqualTo("1 of 5 rounds passed: transfers stop");
  }

  @Test
  void aBankThatKeepsTakingExactSnapshotsReadsMessagesOneByOne() {
    takeSnapshot(1, 5);
    RoundResult passed = result(Round.LATE, false);
    for (long snapshot = 2; snapshot < 40; snapshot++) {
      bank.sleep(Duration.ofSeconds(1))
          .start("A", snapshot)
          .arrive(bank.mark("A", "B", snapshot))
          .arrive(bank.mark("B", "A", snapshot))
          .returned("A", snapshot, Script.OPENING + 5, 0)
          .returned("B", snapshot, Script.OPENING - 5, 0);
    }
    Fault standstill = new Fault(Mistake.STOPPED, "A", "the branches stopped sending money");
    assertThat(summary(passed, result(Round.SEGMENTS, false, standstill)))
        .isEqualTo("1 of 5 rounds passed: transfers stop");
  }

  @Test
  void aRoundIsRepeatedIfABusyMachineMayHaveJoinedItsMessages() {
    takeSnapshot(1, 5);
    Fault crash = new Fault(Mistake.ENDED, "A", "A ended with exit code 1");
    RoundResult late = result(Round.LATE, false, crash);
    RoundResult passed = result(Round.OVERTAKING, false);
    assertThat(Finding.doubtfulRounds(List.of(late, passed, result(Round.SEGMENTS, false, crash))))
        .containsExactly(Round.LATE);
    assertThat(Finding.doubtfulRounds(List.of(late, passed, result(Round.SEGMENTS, false))))
        .isEmpty();
  }

  @Test
  void aLossInOneRoundMayComeFromAMarkerThatIsAlwaysMisplaced() {
    Fault marker = new Fault(Mistake.SENT_AFTER_MARKER, "A", "A sent $5 after its marker");
    Fault loss = new Fault(Mistake.MONEY_LOST, "A", "A has $5 too little");
    RoundResult both = result(Round.LOAD, false, marker, loss);
    assertThat(summary(both)).contains("money lost");
    assertThat(summary(result(Round.LATE, false, marker), both)).doesNotContain("money lost");
  }

  /** The standstill alone looks as if the bank took what one recv returns for one message. */
  @Test
  void aMistakeThatWasProvenInAnotherRoundIsNotHidden() {
    takeSnapshot(1, 0);
    Fault standstill = new Fault(Mistake.STOPPED, "A", "the branches stopped sending money");
    assertThat(
            summary(
                result(Round.LATE, false),
                result(Round.OVERTAKING, false),
                result(Round.SEGMENTS, false, standstill)))
        .contains("money in flight not recorded");
  }

  @Test
  void thePictureShowsTheSnapshotOfTheFirstMistake() {
    takeSnapshot(1, 5);
    takeSnapshot(2, 0);
    takeSnapshot(3, 5);
    GradeReport.Picture picture = new GradeReport(List.of(result(Round.LATE, false))).picture();
    assertThat(picture.round()).isEqualTo(Round.LATE);
    assertThat(picture.snapshot()).isEqualTo(2);
  }
}
