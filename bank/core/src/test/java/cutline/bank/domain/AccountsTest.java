package cutline.bank.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class AccountsTest {

  private final RecordingSender sender = new RecordingSender();

  @Test
  void aBalanceIsSharedEqually() {
    Accounts accounts = new Accounts(1_003, 200);
    assertThat(accounts.sum()).isEqualTo(1_003);
    assertThat(all(accounts).limit(4)).containsExactly(6L, 6L, 6L, 5L);
    assertThat(all(accounts).sum()).isEqualTo(1_003);
    assertThat(all(new Accounts(2, 5))).containsExactly(1L, 1L, 0L, 0L, 0L);
  }

  @Test
  void onlyBlocksThatHaveChangedAreStored() {
    Accounts accounts = new Accounts(1_000, 200);
    accounts.add(0, 5, sender);
    accounts.add(31, 5, sender);
    accounts.add(199, -5, sender);
    assertThat(accounts.balance(100, sender)).isEqualTo(5);
    assertThat(sender.keyed.get("accounts")).containsOnlyKeys("0", "1", "12");
    assertThat(accounts.sum()).isEqualTo(1_005);
    Accounts restarted = new Accounts(1_000, 200);
    assertThat(restarted.balance(31, sender)).isEqualTo(10);
    assertThat(all(restarted).sum()).isEqualTo(1_005);
  }

  @Test
  void aRestoreMakesTheAccountsReadTheirKeyedStateAgain() {
    Accounts accounts = new Accounts(1_000, 200);
    assertThat(accounts.balance(31, sender)).isEqualTo(5);
    accounts.add(31, 5, sender);
    assertThat(accounts.balance(31, sender)).isEqualTo(10);
    sender.keyed.clear();
    accounts.restore(1_000);
    assertThat(accounts.balance(31, sender)).isEqualTo(5);
  }

  @Test
  void aSingleAccountNeedsNoKeyedState() {
    Accounts account = new Accounts(10, 1);
    account.add(0, 5, sender);
    account.restore(7);
    assertThat(account.balance(0, sender)).isEqualTo(7);
    assertThat(sender.keyed).isEmpty();
  }

  private LongStream all(Accounts of) {
    return IntStream.range(0, of.size()).mapToLong(i -> of.balance(i, sender));
  }
}
