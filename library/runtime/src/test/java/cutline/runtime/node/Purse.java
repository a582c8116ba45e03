package cutline.runtime.node;

import cutline.runtime.EngineApplication;
import cutline.runtime.EngineRefusedException;
import cutline.runtime.Sender;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Holds coins, and counts the messages that it sends and receives on each channel. Any lost,
 * duplicated or reordered message therefore leads to a wrong state.
 */
final class Purse implements EngineApplication<Purse.State, Purse.Coins> {

  /**
   * A message that transfers coins.
   *
   * @param number the number of the message in its channel, counted from 1
   * @param padding the number of extra bytes that make the message larger
   */
  record Coins(long number, int amount, int padding) {}

  /**
   * @param sent the number of messages sent to each receiver
   * @param received for each sender, the number up to which all messages have been received
   * @param early for each sender, the numbers above {@code received} that have arrived early
   */
  record State(
      long balance,
      SortedMap<String, Long> sent,
      SortedMap<String, Long> received,
      SortedMap<String, SortedSet<Long>> early) {

    State(long balance, SortedMap<String, Long> sent, SortedMap<String, Long> received) {
      this(balance, sent, received, Collections.emptySortedMap());
    }

    SortedSet<Long> earlyFrom(String from) {
      return early.getOrDefault(from, Collections.emptySortedSet());
    }

    long sentTo(String to) {
      return sent.getOrDefault(to, 0L);
    }

    long receivedFrom(String from) {
      return received.getOrDefault(from, 0L);
    }
  }

  interface Habit {

    Habit KEEP = (purse, from, coins, sender) -> {};

    void delivered(Purse purse, String from, Coins coins, Sender<Coins> sender);
  }

  private final Habit habit;
  private final Predicate<String> isFifo;
  private State state;

  Purse(long balance, Habit habit) {
    this(balance, habit, _ -> true);
  }

  Purse(long balance, Habit habit, Predicate<String> isFifo) {
    this.habit = habit;
    this.isFifo = isFifo;
    this.state = new State(balance, new TreeMap<>(), new TreeMap<>());
  }

  Optional<String> pay(String to, int amount, int padding, Sender<Coins> sender) {
    long number = state.sentTo(to) + 1;
    try {
      sender.send(to, new Coins(number, amount, padding));
    } catch (EngineRefusedException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
    state =
        new State(
            state.balance() - amount,
            with(state.sent(), to, number),
            state.received(),
            state.early());
    return Optional.empty();
  }

  static final int TOO_MANY = 1_000_000_000;

  @Override
  public Optional<String> rejectionReason(String from, Coins coins) {
    return coins.amount() < TOO_MANY ? Optional.empty() : Optional.of("too many coins");
  }

  @Override
  public void deliver(String from, Coins coins, Sender<Coins> sender) {
    long all = state.receivedFrom(from);
    SortedSet<Long> early = new TreeSet<>(state.earlyFrom(from));
    if (isFifo.test(from)
        ? coins.number() != all + 1
        : coins.number() <= all || early.contains(coins.number())) {
      throw new AssertionError(
          "message %d from %s arrived, but %d was next".formatted(coins.number(), from, all + 1));
    }
    early.add(coins.number());
    while (early.remove(all + 1)) {
      all++;
    }
    SortedMap<String, SortedSet<Long>> earlyOfAll = new TreeMap<>(state.early());
    if (early.isEmpty()) {
      earlyOfAll.remove(from);
    } else {
      earlyOfAll.put(from, early);
    }
    state =
        new State(
            state.balance() + coins.amount(),
            state.sent(),
            with(state.received(), from, all),
            earlyOfAll);
    habit.delivered(this, from, coins, sender);
  }

  private static SortedMap<String, Long> with(
      SortedMap<String, Long> counts, String peer, long count) {
    SortedMap<String, Long> changed = new TreeMap<>(counts);
    changed.put(peer, count);
    return changed;
  }

  @Override
  public State capture() {
    return state;
  }

  @Override
  public void restore(State earlier) {
    state = earlier;
  }

  static long sum(List<Coins> messages) {
    return messages.stream().mapToLong(Coins::amount).sum();
  }
}
