package cutline.bank.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.core.ChannelOrder;
import java.util.List;
import org.junit.jupiter.api.Test;

class BankAddressTest {

  private static final Member A = new Member("A", "h", 1);
  private static final Member B = new Member("B", "h", 2);

  @Test
  void membersNeedUniqueNames() {
    assertThat(new BankAddress("x", 0, List.of(A, B), ChannelOrder.FIFO).names())
        .containsExactly("A", "B");
    assertThatThrownBy(() -> new BankAddress("x", 0, List.of(), ChannelOrder.FIFO))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(
            () -> new BankAddress("x", 0, List.of(A, new Member("A", "h", 2)), ChannelOrder.FIFO))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("a bank needs members with different names");
  }

  @Test
  void theTotalIsNotNegative() {
    assertThatThrownBy(() -> new BankAddress("x", -1, List.of(A), ChannelOrder.FIFO))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("a bank cannot hold $-1");
  }
}
