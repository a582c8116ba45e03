package cutline.grader.judge;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.grader.traffic.Round;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChannelsTest {

  private final Script bank = new Script("A", "B", "C");

  /** In each snapshot, $10 and $30 are in flight from B to A. */
  private List<String> faults(int id, long... channels) {
    bank.snapshot(id, bank.pay("B", "A", 10), bank.pay("B", "A", 30))
        .returned("A", id, 960 + 40L * id, channels)
        .returned("B", id, 1_000 - 40L * id, 0, 0)
        .returned("C", id, 1_000, 0, 0);
    return bank.audit().faults.stream().map(Fault::sentence).toList();
  }

  @Test
  void anyOrderIsAllowedAsLongAsItStaysTheSame() {
    assertThat(faults(1, 0, 40)).isEmpty();
    assertThat(faults(2, 0, 40)).isEmpty();
    assertThat(faults(3, 40, 0)).hasSize(1);
  }

  /**
   * Returns a bank in which $40 is in flight from C to B, and each branch has a place for itself.
   */
  private RoundResult withOwnPlace(long... channelsOfB) {
    return bank.snapshot(1, bank.pay("C", "B", 40))
        .returned("A", 1, 1_000, 0, 0, 0)
        .returned("B", 1, 1_000, channelsOfB)
        .returned("C", 1, 960, 0, 0, 0)
        .result(Round.LATE);
  }

  @Test
  void aPlaceForTheBranchItselfIsNoOtherOrder() {
    RoundResult result = withOwnPlace(0, 0, 40);
    assertThat(result.audit.exact()).isOne();
    assertThat(result.notes).isEmpty();
  }

  @Test
  void aPlaceForTheBranchItselfDoesNotShiftTheBlame() {
    assertThat(withOwnPlace(0, 10, 30).faults)
        .extracting(Fault::sentence)
        .containsExactly(
            "B returned $10 for the channel from B in snapshot 1, but $0 was in flight there");
  }

  @Test
  void anotherOrderGetsANote() {
    assertThat(faults(1, 0, 40)).isEmpty();
    assertThat(bank.result(Round.LATE).notes).singleElement().asString().contains("the order");
  }

  @Test
  void aHandoutCanFixTheOrder() {
    bank.orderedChannels = true;
    assertThat(faults(1, 0, 40))
        .containsExactly(
            "A returned $0 for the channel from B in snapshot 1, but $40 was in flight there");
  }

  @Test
  void aListOfSingleTransfersIsCheckedByItsSum() {
    assertThat(faults(1, 10, 30, 0)).isEmpty();
    assertThat(bank.result(Round.LATE).notes).singleElement().asString().contains("only its sum");
  }

  @Test
  void labelsAreNotTakenForMoney() {
    Script two =
        new Script("A", "B")
            .snapshot(1)
            .returned("A", 1, 1_000, 2, 0)
            .returned("B", 1, 1_000, 1, 0);
    assertThat(two.audit().faults.getFirst().sentence()).contains("2 entries for 1 channel");
  }
}
