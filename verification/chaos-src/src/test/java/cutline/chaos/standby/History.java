package cutline.chaos.standby;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * The calls that all {@link Teller}s have made. Their times can be compared, because on Linux, all
 * processes share the clock of {@link System#nanoTime}.
 */
final class History {

  static final String READ = "read";
  static final String UNKNOWN = "unknown";

  /** {@code outcome} is the node's count of payments, a refusal's reason, or {@link #UNKNOWN}. */
  record Call(String node, String id, long start, long end, String outcome) {

    boolean isConfirmed() {
      return Character.isDigit(outcome.charAt(0));
    }
  }

  /** From before a checkpoint until after its restore, which may have undone the calls between. */
  record Undone(long start, long end) {}

  final List<Undone> undone = new ArrayList<>();

  static List<Call> read(Path file) throws IOException {
    String text = Files.exists(file) ? Files.readString(file) : "";
    return text.substring(0, text.lastIndexOf('\n') + 1)
        .lines()
        .map(line -> line.split(" ", -1))
        .map(words ->
            new Call(
                words[0], words[1], Long.parseLong(words[2]), Long.parseLong(words[3]), words[4]))
        .toList();
  }

  /**
   * Compares calls with the payments in a snapshot that began after they had ended. Returns how
   * many payments were confirmed.
   */
  int check(List<Call> calls, List<String> payments) {
    Set<String> made = new HashSet<>(payments);
    assertThat(payments).as("no payment takes effect twice").hasSize(made.size());
    assertThat(calls)
        .as("refused calls that took effect")
        .noneMatch(call ->
            !call.isConfirmed() && !call.outcome().equals(UNKNOWN) && made.contains(call.id()));
    List<Call> confirmed =
        calls.stream()
            .filter(Call::isConfirmed)
            .filter(call ->
                undone.stream().allMatch(u -> call.end() < u.start() || call.start() > u.end()))
            .toList();
    List<Call> paid = confirmed.stream().filter(call -> !call.id().equals(READ)).toList();
    assertThat(paid.stream().filter(call -> !made.contains(call.id())))
        .as("lost payments")
        .isEmpty();
    for (String node : Teller.NODES) {
      requireNoStaleCall(confirmed.stream().filter(call -> call.node().equals(node)).toList());
    }
    return paid.size();
  }

  /** A call must see at least the highest count that any call had returned before it started. */
  private static void requireNoStaleCall(List<Call> calls) {
    NavigableMap<Long, Long> highest = new TreeMap<>(Map.of(Long.MIN_VALUE, 0L));
    calls.forEach(call -> highest.merge(call.end(), Long.parseLong(call.outcome()), Math::max));
    long soFar = 0;
    for (Map.Entry<Long, Long> entry : highest.entrySet()) {
      soFar = Math.max(soFar, entry.getValue());
      entry.setValue(soFar);
    }
    assertThat(
            calls.stream()
                .filter(call ->
                    Long.parseLong(call.outcome()) < highest.lowerEntry(call.start()).getValue()))
        .as("stale calls")
        .isEmpty();
  }
}
