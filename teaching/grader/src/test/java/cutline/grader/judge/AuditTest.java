package cutline.grader.judge;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.grader.traffic.Message;
import cutline.trace.LogVerifier;
import cutline.trace.Verdict;
import cutline.trace.Violation;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuditTest {

  private final Script bank = new Script("A", "B");

  /**
   * A takes a snapshot. Before that, it has paid $7 to B, and $40 is in flight from B. Then A pays
   * $5, and after B's marker, B pays $9.
   */
  private Audit snapshot(long balance, long channel) {
    Message early = bank.pay("B", "A", 11);
    Message late = bank.pay("B", "A", 40);
    Message paid = bank.pay("A", "B", 7);
    bank.arrive(early, paid);
    Message marker = bank.mark("A", "B", 1);
    Message next = bank.pay("A", "B", 5);
    bank.arrive(late, marker);
    Message answer = bank.mark("B", "A", 1);
    Message after = bank.pay("B", "A", 9);
    bank.arrive(answer, after, next);
    return bank.returned("A", 1, balance, channel).returned("B", 1, 956, 0).audit();
  }

  private static List<Violation> violations(Audit audit) {
    return LogVerifier.of(BankLog.of(audit, 1)).violations();
  }

  @Test
  void aRightPartIsExact() {
    Audit audit = snapshot(1_004, 40);
    assertThat(audit.faults).isEmpty();
    assertThat(audit.snapshots.complete.size()).isEqualTo(1);
    assertThat(audit.exact()).isEqualTo(1);
    assertThat(audit.snapshots.withMoneyInFlight()).containsExactly(1L);
  }

  /** A branch may not have handled the $11 yet when it records its balance. */
  @Test
  void moneyThatHasJustArrivedMayStillCountAsInFlight() {
    Audit audit = snapshot(993, 51);
    assertThat(audit.faults).isEmpty();
    assertThat(violations(audit)).isEmpty();
  }

  @Test
  void moneyInFlightMustNotBeInTheBalanceEvenIfTheSumIsRight() {
    assertThat(snapshot(1_044, 0).faults)
        .singleElement()
        .extracting(Fault::sentence)
        .asString()
        .startsWith("A changed its recorded balance: it includes $40 from B");
  }

  @Test
  void aChannelHoldsOnlyWholeTransfers() {
    assertThat(snapshot(1_003, 41).faults)
        .extracting(Fault::mistake)
        .containsExactly(Mistake.WRONG_CHANNEL);
  }

  @ParameterizedTest(name = "{2}")
  @CsvSource({
    "1004,  0, NOT_RECORDED,           A lacks $40 from B, m4",
    " 993, 40, NOT_RECORDED,           A lacks $11 from B, m3",
    "1004, 49, RECORDED_TOO_LONG,      A counted $9 from B, m9",
    "1004, 51, COUNTED_TWICE,          A counted $11 from B twice, m3",
    "1048, 40, BALANCE_CHANGED,        A changed its recorded balance: it includes $40 from B, m4",
    " 999, 40, SENT_AFTER_MARKER,      A sent $5 to B after its marker, m7",
    "1011, 40, SENT_BEFORE_SUBTRACTED, A sent $7 to B before its marker, m5",
    "1004, 41, WRONG_SUM,              'A returned a balance of $1,004 and $41 in flight',"
  })
  void aWrongPartIsExplainedAndTheLogShowsTheMessage(
      long balance, long channel, Mistake mistake, String sentence, String message) {
    Audit audit = snapshot(balance, channel);
    assertThat(audit.faults)
        .singleElement()
        .satisfies(fault -> {
          assertThat(fault.mistake()).isEqualTo(mistake);
          assertThat(fault.program()).isEqualTo("A");
          assertThat(fault.snapshot()).isEqualTo(1);
          assertThat(fault.sentence()).startsWith(sentence);
        });
    assertThat(audit.exact()).isZero();
    assertThat(violations(audit)).first().extracting(Violation::message).isEqualTo(message);
  }

  /** A slow branch may receive money after a marker before it handles the marker. */
  @Test
  void moneyAfterTheMarkerMustNotBeInTheBalance() {
    Message marker = bank.mark("B", "A", 1);
    Message after = bank.pay("B", "A", 9);
    bank.arrive(marker, after).arrive(bank.mark("A", "B", 1));
    Audit audit = bank.returned("A", 1, 1_009, 0).returned("B", 1, 1_000, 0).audit();
    assertThat(audit.faults).extracting(Fault::mistake).containsExactly(Mistake.RECORDED_TOO_LONG);
    assertThat(audit.exact()).isZero();
  }

  /** A branch may handle connections in the order in which they were opened. */
  @Test
  void aMarkerMayArriveFirstIfTheMoneyStillCounts() {
    Message money = bank.pay("B", "A", 40);
    bank.arrive(bank.mark("B", "A", 1)).arrive(money).arrive(bank.mark("A", "B", 1));
    bank.returned("B", 1, 960, 0);
    assertThat(bank.returned("A", 1, 1_040, 0).audit().faults).isEmpty();
  }

  @Test
  void aMarkerMustNotOvertakeMoney() {
    Message money = bank.pay("B", "A", 40);
    bank.arrive(bank.mark("B", "A", 1)).arrive(bank.mark("A", "B", 1)).arrive(money);
    bank.returned("B", 1, 960, 0);
    assertThat(bank.returned("A", 1, 1_000, 0).audit().faults)
        .extracting(Fault::mistake)
        .contains(Mistake.MARKER_OVERTAKES);
  }

  @Test
  void theLogShowsMoneyThatABranchNeverAdded() {
    bank.arrive(bank.pay("B", "A", 30));
    for (int snapshot = 1; snapshot <= 3; snapshot++) {
      bank.arrive(bank.mark("A", "B", snapshot)).arrive(bank.mark("B", "A", snapshot));
      bank.returned("A", snapshot, 1_000, 0).returned("B", snapshot, 970, 0);
    }
    Audit audit = bank.audit();
    assertThat(audit.faults).singleElement().extracting(Fault::snapshot).isEqualTo(1L);
    assertThat(audit.exact()).isZero();
    assertThat(violations(audit)).first().extracting(Violation::message).isEqualTo("m3");
  }

  @Test
  void theLogShowsASnapshotThatNeverEnds() {
    bank.start("A", 1).arrive(bank.mark("A", "B", 1));
    assertThat(LogVerifier.of(BankLog.of(bank.audit(), 1)).verdicts())
        .singleElement()
        .satisfies(verdict -> {
          assertThat(verdict.status()).isEqualTo(Verdict.Status.INCOMPLETE);
          assertThat(verdict.cut().records()).containsOnlyKeys("A");
        });
  }

  /** There would be 10^9 combinations of transfers that the branch may have lost. */
  @Test
  @Timeout(60)
  void aMeaninglessBalanceNeedsNoLongSearch() {
    Script large = new Script("A", "B", "C", "D");
    for (int transfer = 0; transfer < 1_000; transfer++) {
      for (String sender : List.of("B", "C", "D")) {
        large.arrive(large.pay(sender, "A", 2));
      }
    }
    for (int snapshot = 1; snapshot <= 5; snapshot++) {
      for (String from : List.of("A", "B", "C", "D")) {
        for (String to : List.of("A", "B", "C", "D")) {
          if (!from.equals(to)) {
            large.arrive(large.mark(from, to, snapshot));
          }
        }
      }
      for (String branch : List.of("A", "B", "C", "D")) {
        large.returned(branch, snapshot, 3);
      }
    }
    assertThat(large.audit().exact()).isZero();
  }

  @Test
  void equalAmountsProveNoCause() {
    for (int i = 0; i < 10; i++) {
      bank.arrive(bank.pay("A", "B", 10), bank.pay("B", "A", 10));
    }
    Audit audit = bank.snapshot(1).returned("A", 1, 1_010, 0).returned("B", 1, 1_000, 0).audit();
    assertThat(audit.faults).extracting(Fault::mistake).containsExactly(Mistake.WRONG_SUM);
    assertThat(audit.endsWithRightBalances()).isFalse();
  }
}
