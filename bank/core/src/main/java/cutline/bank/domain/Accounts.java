package cutline.bank.domain;

import cutline.runtime.Sender;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;

/**
 * The accounts of a branch, numbered from 0. Their sum is part of the branch's local state. If
 * there are several accounts, their balances are in keyed state.
 */
final class Accounts {

  /**
   * How many accounts share an entry. A commit often changes hundreds of accounts, and a store
   * writes a few large entries much faster than many small ones.
   */
  private static final int BLOCK = 16;

  private final long opening;
  private final int size;
  private long sum;

  /** A copy of the blocks in {@link #cached}, because reading keyed state is much slower. */
  private final long[] cache;

  private final BitSet cached = new BitSet();

  Accounts(long opening, int size) {
    this.opening = opening;
    this.size = size;
    this.sum = opening;
    this.cache = new long[size];
  }

  int size() {
    return size;
  }

  long balance(int account, Sender<?> sender) {
    if (size == 1) {
      return sum;
    }
    load(account / BLOCK, sender);
    return cache[account];
  }

  long sum() {
    return sum;
  }

  void add(int account, long amount, Sender<?> sender) {
    sum = Math.addExact(sum, amount);
    if (size > 1) {
      int number = account / BLOCK;
      blocks(sender).computeIfAbsent(key(number), _ -> opening(number))[account % BLOCK] += amount;
      cache[account] += amount;
    }
  }

  /** Must be called whenever the keyed state is restored, or a change to it is undone. */
  void restore(long earlierSum) {
    sum = earlierSum;
    cached.clear();
  }

  /** A block has no entry until one of its accounts changes. */
  private void load(int number, Sender<?> sender) {
    if (!cached.get(number)) {
      long[] stored = blocks(sender).get(key(number));
      long[] block = stored == null ? opening(number) : stored;
      System.arraycopy(block, 0, cache, number * BLOCK, block.length);
      cached.set(number);
    }
  }

  private long[] opening(int number) {
    int first = number * BLOCK;
    long[] block = new long[Math.min(BLOCK, size - first)];
    Arrays.setAll(block, i -> opening / size + (first + i < opening % size ? 1 : 0));
    return block;
  }

  private static String key(int number) {
    return Integer.toString(number);
  }

  private static Map<String, long[]> blocks(Sender<?> sender) {
    return sender.keyedState("accounts", long[].class);
  }
}
