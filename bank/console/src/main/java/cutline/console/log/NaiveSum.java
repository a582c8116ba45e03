package cutline.console.log;

import cutline.trace.Event;
import cutline.trace.EventDetails;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The result of asking one process after another for its balance and adding up the answers. {@code
 * difference} is the sum minus the bank's total. {@code errors} explains it, and is {@code null} if
 * the log lacks some of the transfers. If {@code still} is true, no money was moving, so the sum
 * needed no luck to be right.
 */
public record NaiveSum(
    List<Answer> asked,
    BigInteger sum,
    @Nullable BigInteger difference,
    @Nullable Errors errors,
    boolean still) {

  /** The balance includes the process's events up to the number {@code seq}. */
  public record Answer(String process, long at, long seq, long balance) {}

  /** The dollars that are in none of the balances, and those that are in two. */
  public record Errors(BigInteger missed, BigInteger twice) {}

  /**
   * Simulates asking one process after another for its balance, from the time {@code from} to the
   * time {@code to}. {@code state} must be the state before {@code events}, and this method changes
   * it. Returns {@code null} if a balance is unknown, or a process is down when it is asked.
   */
  static @Nullable NaiveSum of(
      LogState state, List<Event> events, long from, long to, @Nullable Long expected) {
    List<String> processes = List.copyOf(state.balances().keySet());
    Map<String, Long> times = new HashMap<>();
    for (int i = 0; i < processes.size(); i++) {
      times.put(processes.get(i), from + (to - from) * i / Math.max(1, processes.size() - 1));
    }
    Map<String, Long> counted = new HashMap<>();
    processes.forEach(process -> counted.put(process, state.seq()));
    events.stream()
        .filter(event -> event.at() <= times.getOrDefault(event.process(), 0L))
        .forEach(event -> counted.put(event.process(), event.seq()));
    boolean still =
        state.inFlightTotal().signum() == 0
            && events.stream().allMatch(event -> event.details().change() == 0);
    Errors errors = advance(state, events, counted);
    List<Answer> answers = new ArrayList<>();
    BigInteger sum = BigInteger.ZERO;
    for (String process : processes) {
      Long balance = state.balances().get(process);
      if (balance == null || state.absence(process) != null) {
        return null;
      }
      answers.add(
          new Answer(
              process,
              times.getOrDefault(process, 0L),
              counted.getOrDefault(process, 0L),
              balance));
      sum = sum.add(BigInteger.valueOf(balance));
    }
    BigInteger difference = expected == null ? null : sum.subtract(BigInteger.valueOf(expected));
    boolean addsUp = errors.twice().subtract(errors.missed()).equals(difference);
    return new NaiveSum(answers, sum, difference, addsUp ? errors : null, still);
  }

  /** Applies each process's events up to its number in {@code counted}. */
  private static Errors advance(LogState state, List<Event> events, Map<String, Long> counted) {
    Set<List<String>> sentLater = new HashSet<>();
    BigInteger twice = BigInteger.ZERO;
    for (Event event : events) {
      if (event.seq() <= counted.getOrDefault(event.process(), 0L)) {
        state.apply(event);
        if (event.details() instanceof EventDetails.Receive receive
            && sentLater.contains(List.of(receive.from(), event.process(), receive.message()))) {
          twice = twice.add(BigInteger.valueOf(receive.amount()));
        }
      } else if (event.details() instanceof EventDetails.Send send) {
        sentLater.add(List.of(event.process(), send.to(), send.message()));
      }
    }
    return new Errors(state.inFlightTotal(), twice);
  }
}
