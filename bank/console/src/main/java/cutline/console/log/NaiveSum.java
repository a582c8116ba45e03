package cutline.console.log;

import cutline.trace.Event;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of asking one process after another for its balance and adding up the answers. {@code
 * difference} is the sum minus the bank's total.
 */
public record NaiveSum(List<Answer> asked, BigInteger sum, @Nullable BigInteger difference) {

  public record Answer(String process, long at, long balance) {}

  /**
   * Simulates asking one process after another for its balance, from the time {@code from} to the
   * time {@code to}. {@code state} must be the state before {@code events}, and this method changes
   * it. Returns {@code null} if a balance is unknown.
   */
  static @Nullable NaiveSum of(
      LogState state, List<Event> events, long from, long to, @Nullable Long expected) {
    List<String> processes = List.copyOf(state.balances().keySet());
    Map<String, Long> times = new HashMap<>();
    for (int i = 0; i < processes.size(); i++) {
      times.put(processes.get(i), from + (to - from) * i / Math.max(1, processes.size() - 1));
    }
    events.stream()
        .filter(event -> event.at() <= times.getOrDefault(event.process(), 0L))
        .forEach(state::apply);
    List<Answer> answers = new ArrayList<>();
    BigInteger sum = BigInteger.ZERO;
    for (String process : processes) {
      Long balance = state.balances().get(process);
      if (balance == null) {
        return null;
      }
      answers.add(new Answer(process, times.getOrDefault(process, 0L), balance));
      sum = sum.add(BigInteger.valueOf(balance));
    }
    return new NaiveSum(
        answers, sum, expected == null ? null : sum.subtract(BigInteger.valueOf(expected)));
  }
}
