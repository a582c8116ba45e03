package cutline.grader.judge;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.grader.Report;
import cutline.grader.traffic.Program;
import cutline.grader.traffic.Round;
import cutline.grader.traffic.Route;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ResultsTest {

  private final Results results = new Results(List.of(Round.values()));

  /** Returns a bank that recorded this much of the $40 in flight. */
  private static Script recording(long amount) {
    Script bank = new Script("A", "B");
    return bank.snapshot(1, bank.pay("B", "A", 40))
        .returned("A", 1, 1_000, amount)
        .returned("B", 1, 960, 0);
  }

  private static Script stuck() {
    return recording(40).start("A", 2).sleep(30);
  }

  private String summary() {
    return new Report(results.grade()).lines().getLast();
  }

  @Test
  void aRoundWithoutItsSituationIsNotJudged() {
    Script bank = new Script("A", "B");
    bank.arrive(bank.pay("B", "A", 40))
        .snapshot(1)
        .returned("A", 1, 1_040, 0)
        .returned("B", 1, 960, 0);
    Stream.of(Round.values()).map(bank::result).forEach(results::add);
    assertThat(summary()).isEqualTo("1 of 5 rounds passed, 4 not judged");
    assertThat(results.grade().outcome()).isEqualTo(Outcome.NOT_JUDGED);
  }

  @Test
  void aRoundEndsOnceItHasItsEvidence() {
    Script bank = recording(40).sleep(5);
    bank.arrive(bank.pay("A", "B", 1), bank.pay("B", "A", 1));
    assertThat(bank.result(Round.SEGMENTS).isOver(false)).isTrue();
    assertThat(bank.result(Round.SEGMENTS).isOver(true)).isFalse();
    assertThat(bank.start("A", 2).sleep(5).result(Round.SEGMENTS).isOver(false)).isFalse();
  }

  @Test
  void everyBranchMustKeepPayingAfterASnapshot() {
    Script bank = recording(40).sleep(5);
    assertThat(bank.arrive(bank.pay("A", "B", 1)).result(Round.SEGMENTS).isOver(false)).isFalse();
    assertThat(bank.sleep(20).arrive(bank.pay("A", "B", 1)).result(Round.SEGMENTS).faults)
        .extracting(Fault::sentence)
        .containsExactly("B sent no money after snapshot 1");
  }

  @Test
  void theBalanceCannotHideInAChannel() {
    assertThat(recording(40).returned("B", 1, 0, 960).result(Round.LATE).faults)
        .extracting(Fault::mistake)
        .containsExactly(Mistake.WRONG_CHANNEL);
  }

  @Test
  void aTimeoutDoesNotExcuseAMiscount() {
    Script bank = recording(0);
    bank.programs.add(new Program("A", null, "", List.of("accept: timed out")));
    assertThat(bank.result(Round.LATE).faults).isNotEmpty();
  }

  @Test
  void aControllerMayAskAgainUntilAPartIsComplete() {
    assertThat(recording(0).returned("A", 1, 1_000, 40).result(Round.LATE).faults).isEmpty();
  }

  @Test
  void moneyThatWasLateByChanceGivesTheUndisturbedRoundASecondRun() {
    results.add(recording(0).result(Round.UNDISTURBED));
    assertThat(results.deservesSecondRun(Round.UNDISTURBED)).isFalse();
    results.add(recording(0).result(Round.LATE));
    assertThat(results.deservesSecondRun(Round.UNDISTURBED)).isTrue();
  }

  @Test
  void oneMistakeDoesNotHideAnother() {
    results.add(recording(0).result(Round.LATE));
    results.add(recording(0).result(Round.OVERTAKING));
    results.add(stuck().result(Round.SEGMENTS));
    assertThat(summary()).endsWith(": money in flight not recorded; messages not read one by one");
    assertThat(results.picture().round()).isEqualTo(Round.LATE);
  }

  @Test
  void aBankThatMisreadsIsNotBlamedForABacklogThatArrivedJoined() {
    results.add(recording(40).result(Round.OVERTAKING));
    results.add(stuck().result(Round.SEGMENTS));
    results.add(recording(0).result(Round.LOAD));
    assertThat(results.deservesSecondRun(Round.LOAD)).isTrue();
    assertThat(summary())
        .isEqualTo("1 of 5 rounds passed, 3 not judged: messages not read one by one");
  }

  @Test
  void aTimeoutIsTheBanksFaultOnlyIfNothingWasDelayed() {
    Script bank = stuck();
    bank.programs.add(new Program("A", null, "", List.of("TimeoutError: timed out")));
    assertThat(bank.result(Round.LATE).doubt()).get().asString().contains("gave up");
    assertThat(bank.result(Round.UNDISTURBED).faults).isNotEmpty();
  }

  @Test
  void aBankThatIsAlwaysStuckDoesNotMisread() {
    Stream.of(Round.values()).map(stuck()::result).forEach(results::add);
    assertThat(summary()).isEqualTo("0 of 5 rounds passed: marker missing");
  }

  @Test
  void transfersInAnotherFormatCannotBeGraded() {
    Script bank =
        new Script("A", "B").snapshot(1).returned("A", 1, 1_040, 0).returned("B", 1, 960, 0);
    bank.unknownBytes.put(new Route("B", "A"), 100L);
    results.add(bank.result(Round.UNDISTURBED));
    assertThat(summary()).startsWith("can't be graded").contains("no Transfer");
  }

  @Test
  void branchesThatRelyOnTheirPortsCannotBeGraded() {
    Script bank = new Script("A", "B").start("A", 1).sleep(30);
    bank.usesPorts = true;
    results.add(bank.result(Round.UNDISTURBED));
    assertThat(summary()).startsWith("can't be graded").contains("ports");
  }
}
