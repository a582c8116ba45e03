package cutline.cli.grade;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.grade.Recording.Message;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StandstillTest {

  private final Script bank = new Script("A", "B");

  /** Starts a snapshot while money is in flight. */
  private void start(long snapshot) {
    Message money = bank.pay("B", "A", 5);
    bank.start("A", snapshot)
        .arrive(bank.mark("A", "B", snapshot), money)
        .arrive(bank.mark("B", "A", snapshot));
  }

  /** Returns what the bank is waiting for after this time, in which it only sends money. */
  private Optional<Mistake> cause(int seconds) {
    bank.sleep(Duration.ofSeconds(seconds)).arrive(bank.pay("A", "B", 1));
    Standstill standstill = new Standstill(bank.audit().snapshots());
    Optional<Mistake> cause = standstill.cause().map(Fault::mistake);
    assertThat(standstill.isReached()).isEqualTo(cause.isPresent());
    return cause;
  }

  @Test
  void aControllerMayWaitBeforeItAsksForASnapshot() {
    start(1);
    assertThat(cause(25)).isEmpty();
    assertThat(cause(10)).contains(Mistake.NO_SNAPSHOTS);
  }

  @Test
  void aBranchMustReturnACompleteSnapshotSoon() {
    start(1);
    bank.ask("B", 1);
    assertThat(cause(5)).isEmpty();
    assertThat(cause(10)).contains(Mistake.NOT_FINISHED);
  }

  @Test
  void aBranchThatGoesOnWithoutReturningItsPartIsNotJustSlow() {
    start(1);
    bank.ask("B", 1);
    assertThat(new Standstill(bank.audit().snapshots()).isCertain()).isFalse();
    for (int payment = 0; payment < 10; payment++) {
      bank.pay("B", "A", 1);
    }
    assertThat(new Standstill(bank.audit().snapshots()).isCertain()).isTrue();
  }

  @Test
  void aBankThatTakesManySnapshotsWithoutMoneyIsNotJustSlow() {
    bank.sleep(Duration.ofSeconds(35));
    for (int snapshot = 1; snapshot <= 10; snapshot++) {
      assertThat(new Standstill(bank.audit().snapshots()).isCertain()).isFalse();
      bank.start("A", snapshot).returned("A", snapshot, 0).returned("B", snapshot, 0);
    }
    assertThat(new Standstill(bank.audit().snapshots()).isCertain()).isTrue();
  }

  @Test
  void aBankThatIsSilentForSomeSecondsMayJustBeSlow() {
    start(1);
    bank.ask("B", 1).sleep(Duration.ofSeconds(15));
    assertThat(new Standstill(bank.audit().snapshots()).cause()).isEmpty();
    bank.sleep(Duration.ofSeconds(20));
    assertThat(new Standstill(bank.audit().snapshots()).cause().map(Fault::mistake))
        .contains(Mistake.STOPPED);
  }

  /** A controller may take the next snapshot if it gets no answer. */
  @Test
  void aSnapshotThatWasSkippedIsNotForgotten() {
    for (int snapshot = 1; snapshot <= 6; snapshot++) {
      start(snapshot);
      bank.ask("A", snapshot).ask("B", snapshot).returned("A", snapshot, 0);
      if (snapshot != 2) {
        bank.returned("B", snapshot, 0);
      }
    }
    assertThat(bank.audit().snapshots().withMoneyInFlight()).hasSize(5);
    assertThat(bank.audit().snapshots().isEnough()).isFalse();
    assertThat(cause(15)).contains(Mistake.NOT_FINISHED);
    assertThat(bank.returned("B", 2, 0).audit().snapshots().isEnough()).isTrue();
  }
}
