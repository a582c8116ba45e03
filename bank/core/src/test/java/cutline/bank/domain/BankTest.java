package cutline.bank.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BankTest {

  @Test
  void theTotalIsTheSumOfTheOpeningBalances() {
    Bank bank = Banks.ofClients(3, 0, 5);
    assertThat(bank.total()).isEqualTo(8);
    assertThat(bank.names()).containsExactly("A", "B", "C");
    assertThat(bank.openingBalance("C")).isEqualTo(5);
    assertThat(Banks.ofBranches(Long.MAX_VALUE, 0).total()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void impossibleBanksAreRejected() {
    assertThatThrownBy(() -> Banks.ofClients(1, -2)).hasMessage("B can't start with $-2");
    assertThatThrownBy(() -> Banks.ofClients(Long.MAX_VALUE, 0, 1))
        .hasMessage("the balances add up to more than $9223372036854775807");
    assertThatThrownBy(() -> Banks.ofClients(1).openingBalance("B"))
        .hasMessage("B is not one of [A]");
  }

  @Test
  void theFirstBranchesGetTheRemainder() {
    assertThat(Bank.shares(4_000, 4)).containsExactly(1_000L, 1_000L, 1_000L, 1_000L);
    assertThat(Bank.shares(4_001, 4)).containsExactly(1_001L, 1_000L, 1_000L, 1_000L);
    assertThat(Bank.shares(4_003, 4)).containsExactly(1_001L, 1_001L, 1_001L, 1_000L);
    assertThat(Bank.shares(0, 3)).containsExactly(0L, 0L, 0L);
    assertThat(Bank.shares(1, 3)).containsExactly(1L, 0L, 0L);
    assertThat(Bank.shares(7, 1)).containsExactly(7L);
  }

  @ParameterizedTest
  @CsvSource({"0, 1", "1, 256", "4001, 4", "9223372036854775807, 1", "9223372036854775807, 26"})
  void sharesAddUpToTheTotal(long total, int branches) {
    List<Long> shares = Bank.shares(total, branches);
    assertThat(shares).hasSize(branches).allSatisfy(share -> assertThat(share).isNotNegative());
    assertThat(shares.stream().map(BigInteger::valueOf).reduce(BigInteger.ZERO, BigInteger::add))
        .isEqualTo(BigInteger.valueOf(total));
    assertThat(shares.getFirst() - shares.getLast()).isBetween(0L, 1L);
  }

  @Test
  void sharesNeedABranchAndNoNegativeTotal() {
    assertThatThrownBy(() -> Bank.shares(5, 0)).hasMessage("can't split $5 among 0 branches");
    assertThatThrownBy(() -> Bank.shares(-1, 2)).hasMessage("can't split $-1 among 2 branches");
  }
}
