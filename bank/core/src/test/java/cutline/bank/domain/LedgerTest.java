package cutline.bank.domain;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.core.ChannelOrder;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class LedgerTest {

  private static final TrafficSettings TRAFFIC =
      TrafficSettings.irregular(Duration.ofMillis(1), DurationRange.NONE, 10, 1);

  private final RecordingSender sender = new RecordingSender();
  private BankApplication branch = branch(true, ChannelOrder.FIFO);

  private static BankApplication branch(boolean keepsLedger, ChannelOrder order) {
    return new BankApplication(
        "A",
        Banks.ofBranches(50, 50, 50),
        TRAFFIC,
        new SplittableRandom(1),
        null,
        keepsLedger,
        order);
  }

  private void deliver(long... numbers) {
    for (long number : numbers) {
      branch.deliver("B", new Transfer(1, number), sender);
    }
  }

  private Ledger.Entry entry(String other) {
    Ledger ledger = branch.ledger();
    assertThat(ledger).isNotNull();
    return ledger == null ? new Ledger.Entry(-1, -1, -1, -1) : ledger.entry(other, sender);
  }

  @Test
  void eachChannelHasItsOwnNumbers() {
    branch.transfer("B", 1, sender);
    branch.transfer("C", 2, sender);
    branch.transfer("B", 3, sender);
    branch.transfer("B", 1_000, sender);
    assertThat(sender.numbers).containsExactly(1L, 1L, 2L);
    assertThat(entry("B")).isEqualTo(new Ledger.Entry(2, 0, 0, 0));
    assertThat(entry("C")).isEqualTo(new Ledger.Entry(1, 0, 0, 0));
  }

  @Test
  void transfersInOrderAreApplied() {
    deliver(1, 2, 3);
    assertThat(entry("B")).isEqualTo(new Ledger.Entry(0, 3, 0, 0));
  }

  @Test
  void skippedAndRepeatedTransfersAreCounted() {
    deliver(1, 1, 3, 6, 2);
    assertThat(entry("B")).isEqualTo(new Ledger.Entry(0, 6, 3, 2));
    deliver(0);
    assertThat(entry("B").repeated()).isEqualTo(3);
  }

  @Test
  void reorderingOnANonFifoChannelLeavesNothingMissing() {
    branch = branch(true, ChannelOrder.NON_FIFO);
    deliver(1, 5, 3);
    assertThat(entry("B")).isEqualTo(new Ledger.Entry(0, 5, 2, 0));
    deliver(4, 3);
    assertThat(entry("B")).isEqualTo(new Ledger.Entry(0, 5, 1, 1));
    branch = branch(true, ChannelOrder.NON_FIFO);
    deliver(2, 2, 6);
    assertThat(entry("B")).isEqualTo(new Ledger.Entry(0, 6, 0, 2));
  }

  @Test
  void aNumberFarAheadCostsNoMemory() {
    branch = branch(true, ChannelOrder.NON_FIFO);
    deliver(Long.MAX_VALUE, 1, 20_000);
    assertThat(entry("B")).isEqualTo(new Ledger.Entry(0, Long.MAX_VALUE, Long.MAX_VALUE - 2, 1));
  }

  @Test
  void withoutALedgerThereAreNoNumbersOrEntries() {
    BankApplication without = branch(false, ChannelOrder.FIFO);
    without.transfer("B", 1, sender);
    assertThat(sender.numbers.getLast()).isZero();
    assertThat(sender.keyed).isEmpty();
    assertThat(without.ledger()).isNull();
  }
}
