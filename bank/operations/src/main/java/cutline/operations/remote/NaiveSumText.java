package cutline.operations.remote;

import java.util.List;
import java.util.SequencedMap;

/**
 * Formats the sum of balances that were read one after another, and says how far it is from the
 * bank's total.
 */
public final class NaiveSumText {

  private NaiveSumText() {}

  public static List<String> lines(
      long expected,
      List<String> branches,
      SequencedMap<String, Long> balances,
      SequencedMap<String, String> absent,
      boolean isPaused) {
    long sum = balances.values().stream().mapToLong(Long::longValue).sum();
    List<String> silent =
        branches.stream()
            .filter(name -> !balances.containsKey(name))
            .map(name -> absent.containsKey(name) ? name + " (" + absent.get(name) + ")" : name)
            .toList();
    String verdict;
    if (!silent.isEmpty()) {
      verdict = "✗ no balance from " + String.join(", ", silent);
    } else if (sum < expected) {
      verdict = "✗ $%,d is missing".formatted(expected - sum);
    } else if (sum > expected) {
      verdict = "✗ $%,d too much".formatted(sum - expected);
    } else {
      verdict = isPaused ? "right: nothing was moving" : "right, but only by luck";
    }
    return List.of(
        "Naive sum  balances $%,-8d %s".formatted(sum, verdict),
        "  asked one after another, so moving money can be missed or counted twice");
  }
}
