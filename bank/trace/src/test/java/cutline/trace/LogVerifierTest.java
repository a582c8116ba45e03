package cutline.trace;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.trace.Violation.Law;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogVerifierTest {

  private final Histories history = new Histories().with("B", 100).with("D", 50);

  private EventLog log() {
    return Histories.log(List.of("B", "D"), 150L, history.events());
  }

  private Verdict verdict() {
    LogVerifier verification = LogVerifier.of(log());
    assertThat(verification.ofLog()).isEmpty();
    assertThat(verification.verdicts()).hasSize(1);
    return verification.verdicts().getFirst();
  }

  private List<String> sentences() {
    return verdict().violations().stream().map(Violation::sentence).toList();
  }

  @Test
  void cutWithMoneyInFlightIsConsistent() {
    String id = history.send("B", "D", 40);
    history.record("B", "0").record("D", "0").receive("B", "D", id, 40, "0");
    history.complete("0", "B", "D");
    Verdict verdict = verdict();
    assertThat(verdict.status()).isEqualTo(Verdict.Status.CONSISTENT);
    assertThat(verdict.total()).isEqualTo(150);
    assertThat(verdict.inFlightTotal()).isEqualTo(40);
    assertThat(verdict.crossing())
        .singleElement()
        .extracting(InFlightTransfer::message)
        .isEqualTo(id);
  }

  @Test
  void moneyFromAfterTheCutInABalanceIsFound() {
    history.record("B", "0");
    String id = history.send("B", "D", 40);
    history.receive("B", "D", id, 40).record("D", "0").complete("0", "B", "D");
    assertThat(verdict().status()).isEqualTo(Verdict.Status.INCONSISTENT);
    assertThat(sentences())
        .containsExactly(
            "D counted $40 that B sent after B's cut (m1)",
            "snapshot 0 adds up to $190 ($190 in balances, $0 in flight), but the total is $150");
    assertThat(verdict().violations().getFirst().law()).isEqualTo(Law.CUT_IS_CONSISTENT);
  }

  @Test
  void inconsistentCutIsFoundWithoutKnowingBalances() {
    List<LocalEvent> observations = new ArrayList<>();
    observations.add(new LocalEvent("B", 0, new EventDetails.RecordState("0", null)));
    observations.add(new LocalEvent("B", 1, new EventDetails.Send("C", "m1", 1, null)));
    observations.add(
        new LocalEvent("C", 2, new EventDetails.Receive("B", "m1", 1, null, List.of())));
    observations.add(new LocalEvent("C", 3, new EventDetails.Send("D", "m1", 1, null)));
    observations.add(
        new LocalEvent("D", 4, new EventDetails.Receive("C", "m1", 1, null, List.of())));
    observations.add(new LocalEvent("D", 5, new EventDetails.RecordState("0", null)));
    observations.add(new LocalEvent("C", 6, new EventDetails.RecordState("0", null)));
    for (String process : List.of("B", "C", "D")) {
      observations.add(new LocalEvent(process, 7, new EventDetails.Complete("0")));
    }
    EventLog log = Histories.log(List.of("B", "C", "D"), null, observations);
    Verdict verdict = LogVerifier.of(log).verdicts().getFirst();
    assertThat(verdict.status()).isEqualTo(Verdict.Status.INCONSISTENT);
    assertThat(verdict.total()).isNull();
    assertThat(verdict.violations())
        .extracting(Violation::sentence)
        .containsExactly("C counted $1 that B sent after B's cut (m1)");
  }

  @Test
  void moneyCountedTwiceIsFound() {
    String id = history.send("B", "D", 40);
    history.receive("B", "D", id, 40, "0").record("B", "0").record("D", "0");
    history.complete("0", "B", "D");
    assertThat(sentences())
        .containsExactly(
            "D counted $40 from B twice: in its balance and as in flight (m1)",
            "snapshot 0 adds up to $190 ($150 in balances, $40 in flight), but the total is $150");
  }

  @Test
  void missedMoneyIsFound() {
    String id = history.send("B", "D", 40);
    history.record("B", "0").record("D", "0").receive("B", "D", id, 40);
    history.complete("0", "B", "D");
    assertThat(sentences())
        .containsExactly(
            "D missed $40: B sent it before its own cut, D received it after its own cut (m1)",
            "snapshot 0 adds up to $110 ($110 in balances, $0 in flight), but the total is $150");
  }

  @Test
  void moneyFromAfterTheCutInAChannelIsFound() {
    history.record("B", "0").record("D", "0");
    String id = history.send("B", "D", 40);
    history.receive("B", "D", id, 40, "0").complete("0", "B", "D");
    assertThat(sentences())
        .contains("D counted $40 as in flight, but B sent it after its own cut (m1)");
  }

  @Test
  void stateRecordedTwiceIsFound() {
    history.record("B", "0").record("D", "0").record("B", "0").complete("0", "B", "D");
    assertThat(sentences())
        .containsExactly("B recorded its state for snapshot 0 a second time, in event 3");
  }

  @Test
  void messageReceivedTwiceIsFound() {
    String id = history.send("B", "D", 40);
    history.receive("B", "D", id, 40).receive("B", "D", id, 40);
    assertThat(LogVerifier.of(log()).ofLog())
        .extracting(Violation::law)
        .contains(Law.MESSAGES_ARRIVE_ONCE);
  }

  @Test
  void anAmountThatChangedOnItsWayIsFound() {
    String id = history.send("B", "D", 40);
    history.record("B", "0").record("D", "0").receive("B", "D", id, 10, "0");
    history.complete("0", "B", "D");
    assertThat(LogVerifier.of(log()).ofLog())
        .extracting(Violation::sentence)
        .containsExactly("B sent $40, but D received $10 (m1)");
  }

  @Test
  void moneyCountedAfterTheEndIsFound() {
    String id = history.send("B", "D", 40);
    history.record("B", "0").record("D", "0").complete("0", "B", "D");
    history.receive("B", "D", id, 40, "0");
    assertThat(sentences())
        .containsExactly("D counted $40 from B as in flight after it had finished its part (m1)");
  }

  @Test
  void aTotalWithoutAllBalancesIsUnproven() {
    history.then("B", new EventDetails.RecordState("0", null)).record("D", "0");
    history.complete("0", "B", "D");
    assertThat(verdict().status()).isEqualTo(Verdict.Status.UNPROVEN);
  }

  @Test
  void wrongClocksAreFound() {
    String id = history.send("B", "D", 40);
    history.receive("B", "D", id, 40);
    EventLog right = log();
    Event receipt = right.events().getLast();
    Event wrong =
        new Event(
            receipt.seq(),
            receipt.at(),
            receipt.process(),
            VectorClock.zero(right.processes()).next(1),
            receipt.details());
    EventLog log = new EventLog(right.header(), List.of(right.events().getFirst(), wrong));
    assertThat(LogVerifier.of(log).ofLog())
        .extracting(Violation::sentence)
        .containsExactly("event 2 of D has the clock {D=1}, but it should be {B=1, D=1}");
  }

  /**
   * Markers for a different snapshot may cross a cut in either direction without making the cut
   * inconsistent.
   */
  @Test
  void markersAreNotPartOfTheComputation() {
    history
        .record("B", "0")
        .then("B", new EventDetails.MarkerSend("D", "x", "1"))
        .then("D", new EventDetails.MarkerReceive("B", "x", "1"))
        .record("D", "0")
        .complete("0", "B", "D");
    assertThat(verdict().status()).isEqualTo(Verdict.Status.CONSISTENT);
  }

  @Test
  void incompleteAndAbortedSnapshotsAreNotJudged() {
    history.record("B", "0").complete("0", "B");
    assertThat(verdict().status()).isEqualTo(Verdict.Status.INCOMPLETE);
    assertThat(verdict().reason()).isEqualTo("D had not finished when the log ended");
    history.then("D", new EventDetails.Abort("0", "the deadline has passed"));
    assertThat(verdict().status()).isEqualTo(Verdict.Status.ABORTED);
    assertThat(verdict().reason()).isEqualTo("D abandoned the snapshot: the deadline has passed");
  }

  @Test
  void aRecordAfterACancellationIsNoPartOfTheCut() {
    history.record("B", "0");
    history.then("B", new EventDetails.Abort("0", "canceled (no report from D)"));
    history.record("D", "0");
    assertThat(verdict().reason()).isEqualTo("canceled (no report from D)");
    assertThat(verdict().cut().records()).containsOnlyKeys("B");
  }

  @Test
  void aGapBeforeTheCutDoesNotMatterIfTheTotalIsRight() {
    history.send("B", "D", 40);
    history.with("D", 90).then("D", new EventDetails.Gap("its receipt"));
    history.record("B", "0").record("D", "0").complete("0", "B", "D");
    assertThat(verdict().status()).isEqualTo(Verdict.Status.CONSISTENT);
    assertThat(LogVerifier.of(Histories.log(List.of("B", "D"), null, history.events())).verdicts())
        .extracting(Verdict::status)
        .containsExactly(Verdict.Status.UNPROVEN);
  }

  @Test
  void aGapBeforeTheCutHidesNoMissedMoney() {
    history.send("B", "D", 40);
    history.then("D", new EventDetails.Gap("its log starts here"));
    history.record("B", "0").record("D", "0").complete("0", "B", "D");
    assertThat(sentences()).singleElement().asString().contains("adds up to $110");
  }

  @Test
  void aGapBeforeTheCutMayHideTwoErrorsThatCancelOut() {
    history.record("B", "0").send("B", "D", 5);
    history.then("D", new EventDetails.Gap("it received that $5, and sent $5 that nobody counts"));
    history.record("D", "0").complete("0", "B", "D");
    assertThat(verdict().status()).isEqualTo(Verdict.Status.UNPROVEN);
  }

  @Test
  void aMissingReceiptIsBlamedOnTheReceiversLatestGap() {
    history.then("B", new EventDetails.Gap("its log starts here"));
    history.then("D", new EventDetails.Gap("its log starts here"));
    history.record("B", "0").send("B", "D", 5);
    history.then("D", new EventDetails.Gap("3 events"));
    history.record("D", "0").complete("0", "B", "D");
    assertThat(verdict().reason()).isEqualTo("the log has a gap at D: 3 events");
  }

  @Test
  void aMissingSendEventIsBlamedOnTheSender() {
    history.record("B", "0").record("D", "0");
    history.then("D", new EventDetails.Gap("no send event", null, "B")).complete("0", "B", "D");
    assertThat(verdict().reason()).isEqualTo("the log has a gap at B: no send event");
  }

  @Test
  void aGapDuringTheRecordingLeavesTheSnapshotUnproven() {
    history.record("B", "0").record("D", "0").then("D", new EventDetails.Gap("3 events"));
    history.complete("0", "B", "D");
    assertThat(verdict().status()).isEqualTo(Verdict.Status.UNPROVEN);
    assertThat(verdict().reason()).isEqualTo("the log has a gap at D: 3 events");
  }

  @Test
  void aProcessWhoseCutIsInAGapHasStillFinished() {
    history.record("B", "0").then("D", new EventDetails.Gap("3 events")).complete("0", "B", "D");
    assertThat(verdict().status()).isEqualTo(Verdict.Status.UNPROVEN);
    assertThat(verdict().reason()).isEqualTo("the log has a gap at D: 3 events");
    assertThat(verdict().total()).isNull();
  }

  @Test
  void gapAfterAProcessHasFinishedDoesNotMatter() {
    history.record("B", "0").record("D", "0").complete("0", "B", "D");
    history.then("D", new EventDetails.Gap("3 events"));
    assertThat(verdict().status()).isEqualTo(Verdict.Status.CONSISTENT);
  }

  /** The gap may hide the event in which D received the money and counted it as in flight. */
  @Test
  void messageThatMayBeInAGapIsNotReportedAsMissed() {
    history.send("B", "D", 40);
    history.record("B", "0").record("D", "0");
    history.then("D", new EventDetails.Gap("3 events")).complete("0", "B", "D");
    assertThat(verdict().status()).isEqualTo(Verdict.Status.UNPROVEN);
  }

  @Test
  void aRestoreVoidsNoMessageThatMayHaveArrivedInAGap() {
    history.send("B", "D", 40);
    history.then("D", new EventDetails.Gap("3 events")).send("B", "D", 5);
    for (String process : List.of("B", "D")) {
      history.then(process, new EventDetails.Restore("7", null));
    }
    LogVerifier verified = LogVerifier.of(log());
    assertThat(verified.messages().all())
        .filteredOn(message -> verified.voidedBy(message) != null)
        .extracting(LoggedMessage::amount)
        .containsExactly(5L);
  }

  /** The restore returned both processes to a state from before the message was sent. */
  @Test
  void messageUndoneByARestoreIsNotInFlight() {
    history.send("B", "D", 40);
    for (String process : List.of("B", "D")) {
      history.then(process, new EventDetails.Restore("7", null));
    }
    history.record("B", "0").record("D", "0").complete("0", "B", "D");
    assertThat(verdict().violations())
        .extracting(Violation::law)
        .doesNotContain(Violation.Law.CHANNEL_STATE_IS_WHAT_CROSSES);
    assertThat(verdict().crossing()).isEmpty();
  }
}
