package cutline.bank.domain;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/** The members of a bank and their opening balances in dollars. */
public record Bank(Mode mode, SequencedMap<String, Long> openingBalances) {

  /** Each member is connected to all others, so the number of connections grows quadratically. */
  public static final int MAX_MEMBERS = 256;

  /** Whether the members are branches, which have a controller, or clients. */
  public enum Mode {

    /**
     * A controller distributes the total among all members. Money sent to an offline member arrives
     * later.
     */
    CONTROLLER,

    /**
     * Members join at any time and read all opening balances from a file. They send money only to
     * members that are online. Snapshots are possible once every member has been online.
     */
    CLIENTS
  }

  public Bank {
    openingBalances = new LinkedHashMap<>(openingBalances);
    long sum = 0;
    for (Map.Entry<String, Long> opening : openingBalances.entrySet()) {
      if (opening.getValue() < 0) {
        throw new IllegalArgumentException(
            "%s can't start with $%d".formatted(opening.getKey(), opening.getValue()));
      }
      if (opening.getValue() > Long.MAX_VALUE - sum) {
        throw new IllegalArgumentException("the balances add up to more than $" + Long.MAX_VALUE);
      }
      sum += opening.getValue();
    }
  }

  /**
   * Splits {@code total} dollars equally. The first branches get $1 of the remainder each.
   *
   * @throws IllegalArgumentException if the total is negative, or there are no branches
   */
  public static List<Long> shares(long total, int branches) {
    if (total < 0 || branches < 1) {
      throw new IllegalArgumentException(
          "can't split $%d among %d branches".formatted(total, branches));
    }
    List<Long> shares = new ArrayList<>();
    for (int branch = 0; branch < branches; branch++) {
      shares.add(total / branches + (branch < total % branches ? 1 : 0));
    }
    return shares;
  }

  public List<String> names() {
    return new ArrayList<>(openingBalances.sequencedKeySet());
  }

  /** Returns the sum of the opening balances, in dollars. */
  public long total() {
    return openingBalances.values().stream().mapToLong(Long::longValue).sum();
  }

  /**
   * Returns a member's opening balance, in dollars.
   *
   * @throws IllegalArgumentException if there is no such member
   */
  public long openingBalance(String name) {
    Long balance = openingBalances.get(name);
    if (balance == null) {
      throw new IllegalArgumentException(name + " is not one of " + names());
    }
    return balance;
  }
}
