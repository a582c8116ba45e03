package cutline.grader.judge;

import static cutline.grader.traffic.Route.CONTROLLER;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.grader.traffic.BankMessage;
import cutline.grader.traffic.BankMessage.Kind;
import cutline.grader.traffic.Round;
import org.junit.jupiter.api.Test;

class StandstillTest {

  private final Script bank = new Script("A", "B").snapshot(1);

  /** Returns the cause of a standstill after this time, in which money keeps flowing. */
  private String cause(int seconds) {
    bank.sleep(seconds).arrive(bank.pay("A", "B", 1));
    return new Standstill(bank.audit().snapshots, bank.programs)
        .fault(20_000)
        .map(Fault::sentence)
        .orElse("");
  }

  @Test
  void aControllerMayWaitAsLongAsItLikes() {
    assertThat(cause(50)).isEmpty();
  }

  @Test
  void aBranchMustReturnItsPartEvenIfTheControllerContinues() {
    bank.ask("B", 1).snapshot(2);
    assertThat(cause(10)).isEmpty();
    assertThat(cause(10)).startsWith("B never returned its part of snapshot 1");
  }

  @Test
  void branchesMustKeepSendingMoney() {
    bank.arrive(bank.pay("A", "B", 1)).sleep(30);
    assertThat(bank.result(Round.LATE).faults).isEmpty();
    assertThat(bank.sleep(15).result(Round.LATE).faults)
        .extracting(Fault::mistake)
        .containsExactly(Mistake.STOPPED);
  }

  @Test
  void aRoundDoesNotEndWhileAllBranchesAreQuiet() {
    bank.returned("A", 1, 1_000, 0).returned("B", 1, 1_000, 0);
    bank.arrive(bank.pay("A", "B", 1), bank.pay("B", "A", 1));
    bank.snapshot(2).returned("A", 2, 1_000, 0).returned("B", 2, 1_000, 0).sleep(30);
    assertThat(bank.result(Round.UNDISTURBED).isOver()).isFalse();
    assertThat(bank.arrive(bank.pay("A", "B", 1)).result(Round.UNDISTURBED).isOver()).isTrue();
  }

  @Test
  void aBranchThatWaitsForAMarkerIsNotBlamed() {
    bank.start("A", 2).ask("A", 2).arrive(bank.mark("A", "B", 2));
    assertThat(cause(30)).isEqualTo("B never sent A a marker for snapshot 2");
  }

  @Test
  void aBranchThatAcceptsNoConnectionsIsNamed() {
    bank.ask("B", 1).unreachable.put("B", 5_000L);
    assertThat(cause(30)).isEqualTo("B accepts no connections");
  }

  @Test
  void aBranchThatHangsUpIsBlamedForTheControllersCrash() {
    bank.ask("B", 1).end(CONTROLLER, 1);
    assertThat(cause(0)).isEqualTo("the controller ended with exit code 1");
    bank.hangUps.add(1);
    assertThat(cause(0)).startsWith("B closed the controller's connection");
    bank.end("B", 7);
    assertThat(cause(0)).isEqualTo("B ended with exit code 7");
  }

  @Test
  void branchesMayEndWithAControllerThatHasFinished() {
    bank.returned("A", 1, 1_000, 0).returned("B", 1, 1_000, 0).end("A", 1).end(CONTROLLER, 0);
    assertThat(cause(0)).isEmpty();
  }

  @Test
  void aControllerIsNotBlamedForGivingUpOnAHeldRequest() {
    bank.send(CONTROLLER, "A", new BankMessage(Kind.RETRIEVE_SNAPSHOT, 1));
    bank.sleep(1).end(CONTROLLER, 1).sleep(1).ask("A", 1);
    assertThat(cause(0)).isEmpty();
  }
}
