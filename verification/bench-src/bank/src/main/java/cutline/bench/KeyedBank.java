package cutline.bench;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A bank whose accounts are keyed state, built with Cutline's library, Flink or Kafka Streams. */
public interface KeyedBank {

  int BRANCHES = 4;

  /** The value that is stored under an account's number. */
  record Account(String owner, long balance) {}

  /**
   * The message that branches send. A deposit of $0 doesn't touch its account.
   *
   * @param due the {@link System#nanoTime} at which the deposit should have been sent
   */
  record Deposit(String account, int dollars, long due) {
    /** Returns the account after this deposit. The first deposit opens the account. */
    public Account addTo(@Nullable Account before) {
      return before == null
          ? new Account("customer " + account, dollars)
          : new Account(before.owner(), before.balance() + dollars);
    }
  }

  /** The number of accounts, and the sum of their balances. */
  record Totals(long accounts, long dollars) {}

  int branchOf(String account);

  /**
   * Sends deposits from a branch. Their receivers must call {@link KeyedLoad#arrived}, and then
   * {@link KeyedLoad#committed}.
   */
  void send(int branch, List<Deposit> deposits) throws Exception;

  /** Takes a snapshot of all accounts, and waits until it is in files that are synced to disk. */
  void saveSnapshot() throws Exception;

  /** Creates a point that the bank can be restored to. */
  default void checkpoint() throws Exception {
    saveSnapshot();
  }

  /** Reads the last snapshot from its files. Afterwards, a Flink job can no longer be used. */
  Totals readSnapshot() throws Exception;
}
