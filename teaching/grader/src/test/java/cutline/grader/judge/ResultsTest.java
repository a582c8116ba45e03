package cutline.grader.judge;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.grader.Report;
import cutline.grader.traffic.Message;
import cutline.grader.traffic.Occurrence;
import cutline.grader.traffic.Program;
import cutline.grader.traffic.Round;
import cutline.grader.traffic.Route;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

  private Outcome outcome(Property property) {
    return results.grade().properties().stream()
        .filter(mark -> mark.property() == property)
        .findFirst()
        .orElseThrow()
        .outcome();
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
    assertThat(summary()).isEqualTo("3 of 10 points, 7 not judged");
    assertThat(results.grade().outcome()).isEqualTo(Outcome.NOT_JUDGED);
  }

  @Test
  void eachRoundNeedsItsOwnEvidence() {
    Script bank = recording(40);
    assertThat(bank.result(Round.LATE).doubt()).isEmpty();
    assertThat(bank.result(Round.LOAD).doubt()).isEmpty();
    assertThat(bank.result(Round.OVERTAKING).doubt()).isPresent();
    assertThat(bank.had(Occurrence.Type.MARKER_CAUGHT_UP).result(Round.OVERTAKING).doubt())
        .isEmpty();
    assertThat(bank.had(Occurrence.Type.SPLIT).result(Round.SEGMENTS).doubt()).isPresent();
    assertThat(bank.had(Occurrence.Type.JOINED).result(Round.SEGMENTS).doubt()).isEmpty();
    assertThat(bank.had(Occurrence.Type.GREETING_ALONE).result(Round.SEGMENTS).doubt()).isPresent();
  }

  @Test
  void everyBranchMustKeepPayingAfterASnapshot() {
    Script bank = recording(40).sleep(5);
    assertThat(bank.arrive(bank.pay("A", "B", 1)).result(Round.SEGMENTS).isOver()).isFalse();
    RoundResult slow = bank.sleep(20).arrive(bank.pay("A", "B", 1)).result(Round.LATE);
    assertThat(slow.faults).isEmpty();
    assertThat(slow.doubt()).get().asString().startsWith("B sent no money");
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
  void channelsNeedAnExactSnapshotWithLateMoney() {
    Script bank = new Script("A", "B", "C");
    bank.orderedChannels = true;
    bank.snapshot(1, bank.pay("B", "A", 40))
        .returned("A", 1, 1_000, 0, 40)
        .returned("B", 1, 960, 0, 0)
        .returned("C", 1, 1_000, 0, 0);
    results.add(bank.result(Round.LATE));

    assertThat(outcome(Property.CHANNELS)).isEqualTo(Outcome.NOT_JUDGED);
    assertThat(summary()).endsWith(": money in the wrong channel");
  }

  @Test
  void aTimeoutDoesNotExcuseAMiscount() {
    Script bank = recording(0);
    bank.programs.add(new Program("A", null, "", List.of("accept: timed out"), null));
    assertThat(bank.result(Round.LATE).faults).isNotEmpty();
  }

  @Test
  void aControllerMayAskAgainUntilAPartIsComplete() {
    assertThat(recording(0).returned("A", 1, 1_000, 40).result(Round.LATE).faults).isEmpty();
  }

  @Test
  void aMistakeCostsOnceHoweverManyRoundsShowIt() {
    Script bank =
        recording(0)
            .had(Occurrence.Type.MARKER_CAUGHT_UP)
            .had(Occurrence.Type.SPLIT)
            .had(Occurrence.Type.JOINED);
    Stream.of(Round.values()).map(bank::result).forEach(results::add);
    assertThat(summary()).isEqualTo("4 of 10 points, 3 not judged: money in flight not recorded");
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
  void aBankThatMisreadsGetsASecondRunButNoExcuse() {
    results.add(recording(0).result(Round.LATE));
    assertThat(results.deservesSecondRun(Round.LATE)).isFalse();
    results.add(stuck().result(Round.SEGMENTS));
    assertThat(results.deservesSecondRun(Round.LATE)).isTrue();
    assertThat(summary()).contains("money in flight not recorded");
  }

  @Test
  void aBankThatFailsWheneverAGreetingIsHeldIsNotBlamedForItsFraming() {
    Script bank = stuck().had(Occurrence.Type.GREETING_HELD);
    results.add(recording(40).result(Round.LATE));
    results.add(bank.result(Round.SEGMENTS));
    assertThat(results.deservesSecondRun(Round.SEGMENTS)).isTrue();
    results.add(recording(40).result(Round.SEGMENTS));
    assertThat(summary()).endsWith("messages not read one by one");
    results.add(bank.result(Round.SEGMENTS));
    assertThat(results.grade().mistakes()).isEmpty();
  }

  @Test
  void aSurplusDoesNotEarnThePointsForMarkers() {
    Script bank = new Script("A", "B").had(Occurrence.Type.MARKER_CAUGHT_UP);
    Message money = bank.pay("B", "A", 40);
    bank.snapshot(1).arrive(money).returned("A", 1, 1_000, 70).returned("B", 1, 960, 0);
    results.add(bank.result(Round.OVERTAKING));
    assertThat(results.grade().score()).isZero();
  }

  @Test
  void aSlowerSecondRunDoesNotEarnThePointsForLoad() {
    results.add(stuck().result(Round.LOAD));
    results.add(recording(40).result(Round.LOAD));
    assertThat(results.grade().mistakes()).isEmpty();
    assertThat(results.grade().score()).isZero();
  }

  @Test
  void aSlowerSecondRunThatIsNoBetterCostsNoPoints() {
    Script bank = recording(0).snapshot(2).returned("A", 2, 1_040, 0).returned("B", 2, 960, 0);
    results.add(bank.result(Round.LOAD));
    results.add(bank.result(Round.LOAD));
    assertThat(results.grade().score()).isEqualTo(2);
  }

  @Test
  void aRaceDoesNotExcuseMoreWrongSumsThanItExplains() {
    Script racing = new Script("A", "B").snapshot(1);
    racing.arrive(racing.pay("A", "B", 40)).returned("A", 1, 960, 0).returned("B", 1, 1_000, 0);
    results.add(recording(40).result(Round.LATE));
    results.add(racing.result(Round.LOAD));
    results.add(recording(41).result(Round.UNDISTURBED));
    assertThat(outcome(Property.CHANNELS)).isEqualTo(Outcome.PASSED);
    results.add(recording(41).result(Round.PAIR));
    assertThat(outcome(Property.CHANNELS)).isEqualTo(Outcome.NOT_JUDGED);
  }

  @Test
  void aRaceThatRepeatedAmountsHideDoesNotLetMarkersPass() {
    results.add(recording(40).had(Occurrence.Type.MARKER_CAUGHT_UP).result(Round.OVERTAKING));
    assertThat(outcome(Property.MARKERS)).isEqualTo(Outcome.PASSED);
    Script bank = new Script("A", "B").snapshot(1);
    bank.arrive(bank.pay("A", "B", 40)).arrive(bank.pay("A", "B", 40));
    bank.returned("A", 1, 960, 0).returned("B", 1, 1_000, 0);
    results.add(bank.result(Round.LOAD));
    assertThat(outcome(Property.MARKERS)).isEqualTo(Outcome.NOT_JUDGED);
  }

  @Test
  void aBankThatPassesWithLittleLoadKeepsItsPointsButNeedsAReview() {
    Results load = new Results(List.of(Round.LOAD));
    load.add(recording(40).result(Round.LOAD));
    Grade grade = load.grade().withNote("a note");
    assertThat(grade.outcome()).isEqualTo(Outcome.PASSED);
    assertThat(grade.review()).contains("too little load", "1 of 300 transfers");
  }

  @Test
  void aBankThatPassesWithEnoughLoadNeedsNoReview() {
    Script bank = new Script("A", "B");
    for (int transfer = 0; transfer < 300; transfer++) {
      bank.arrive(bank.pay("B", "A", 1));
    }
    bank.snapshot(1).returned("A", 1, 1_300, 0).returned("B", 1, 700, 0);
    Results load = new Results(List.of(Round.LOAD));
    load.add(bank.result(Round.LOAD));
    assertThat(load.grade().score()).isEqualTo(2);
    assertThat(load.grade().review()).isNull();
  }

  @ParameterizedTest
  @CsvSource({"1000, NOT_JUDGED", "1007, PASSED", "1047, PASSED"})
  void framingNeedsARightBalanceOrARightSum(long balance, Outcome framing) {
    Script bank = new Script("A", "B").had(Occurrence.Type.SPLIT).had(Occurrence.Type.JOINED);
    bank.arrive(bank.pay("B", "A", 7)).snapshot(1, bank.pay("B", "A", 40));
    bank.returned("A", 1, balance, 0).returned("B", 1, 953, 0);
    results.add(recording(0).result(Round.LATE));
    results.add(bank.result(Round.SEGMENTS));
    assertThat(outcome(Property.FRAMING)).isEqualTo(framing);
  }

  @Test
  void aStopUnderLoadMayHideARace() {
    assertThat(stuck().result(Round.LOAD).doubt()).isPresent();
  }

  @Test
  void aRaceKeepsItsRunInTheTableAfterABetterOne() {
    Script bank = new Script("A", "B").snapshot(1);
    bank.arrive(bank.pay("A", "B", 40)).returned("A", 1, 960, 0).returned("B", 1, 1_000, 0);
    results.add(bank.result(Round.LATE));
    results.add(recording(40).result(Round.LATE));
    assertThat(results.grade().rounds()).extracting(Grade.Row::exact).containsExactly(0, 1);
    assertThat(new Report(results.grade()).lines())
        .anyMatch(line -> line.contains("round \"money arrives late\": A sent $40 to B after its"));
  }

  @Test
  void conservationNeedsAnExactSnapshotUnderLoad() {
    results.add(recording(0).result(Round.LOAD));
    assertThat(outcome(Property.CONSERVATION)).isEqualTo(Outcome.NOT_JUDGED);
  }

  @Test
  void onlyTheCauseThatLateMoneyShowsIsNamedUnderChannels() {
    results.add(recording(0).returned("A", 1, 1_040, 0).result(Round.PAIR));
    assertThat(summary()).endsWith(": recorded balance changes");
    results.add(recording(0).result(Round.LATE));
    assertThat(summary()).endsWith(": money in flight not recorded");
    assertThat(results.picture().round()).isEqualTo(Round.LATE);
  }

  @Test
  void aTimeoutIsTheBanksFaultOnlyIfNothingWasDelayed() {
    Script bank = stuck();
    bank.programs.add(new Program("A", null, "", List.of("TimeoutError: timed out"), null));
    assertThat(bank.result(Round.LATE).doubt()).get().asString().contains("gave up");
    assertThat(bank.result(Round.UNDISTURBED).faults).isNotEmpty();
  }

  @Test
  void aBankThatIsAlwaysStuckDoesNotMisread() {
    Stream.of(Round.values()).map(stuck()::result).forEach(results::add);
    assertThat(summary()).isEqualTo("3 of 10 points, 5 not judged: marker missing");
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

  @Test
  void partsThatWereNotCheckedEarnNoPoints() {
    Script bank = recording(0);
    results.add(bank.arrive(bank.mark("A", "B", 1)).result(Round.LATE));
    assertThat(results.grade().score()).isZero();
  }

  @Test
  void whatWasCheckedBeforeACrashStillCounts() {
    results.add(recording(40).end(Route.CONTROLLER, 1).result(Round.LATE));
    assertThat(summary()).startsWith("3 of 10 points").contains("program ends");
    assertThat(new Report(results.grade()).gradescope()).contains("\"status\":\"failed\"");
  }
}
