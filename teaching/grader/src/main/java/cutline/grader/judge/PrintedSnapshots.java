package cutline.grader.judge;

import static cutline.grader.traffic.Route.CONTROLLER;
import static cutline.trace.EventText.dollars;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Compares what the controller prints with what the branches returned. The assignment's format is:
 *
 * <pre>
 * snapshot_id: 3
 * branch1: 980, branch2->branch1: 20
 * branch2: 1000, branch1->branch2: 0
 * </pre>
 */
final class PrintedSnapshots {

  private static final Pattern ID = Pattern.compile("(?i)\\W*snapshot_?id\\W*(\\d{1,18})\\W*");
  private static final Pattern CHANNEL = Pattern.compile(",(\\w+)->(\\w+):(-?\\d{1,15})");
  private static final Pattern LINE =
      Pattern.compile("(\\w+):(-?\\d{1,15})(?:" + CHANNEL + "){1,9},?");

  /** Blanks that stand in for the comma before a channel. */
  private static final Pattern SEPARATOR = Pattern.compile("(?<=\\d)\\h++(?=\\w++\\h*+->)");

  /** The lines for each snapshot and branch, without blanks. */
  private final Map<Map.Entry<Long, String>, List<String>> lines = new HashMap<>();

  private final String digits;

  PrintedSnapshots(String output) {
    digits = output.replace(",", "");
    Long snapshot = null;
    // The last line may not be complete yet.
    String complete = output.substring(0, output.lastIndexOf('\n') + 1);
    for (String line :
        SEPARATOR.matcher(complete).replaceAll(",").replaceAll("\\h", "").lines().toList()) {
      Matcher id = ID.matcher(line);
      Matcher amounts = LINE.matcher(line);
      if (id.matches()) {
        snapshot = Long.parseLong(id.group(1));
      } else if (amounts.matches()) {
        if (snapshot == null) {
          return; // This controller prints the id below the amounts.
        }
        lines
            .computeIfAbsent(Map.entry(snapshot, amounts.group(1)), _ -> new ArrayList<>())
            .add(line);
      }
    }
  }

  /**
   * Whether {@link #check} sees all of the part's money, because it is printed in the assignment's
   * format.
   */
  boolean has(Part part) {
    List<String> found = lines.getOrDefault(Map.entry(part.snapshot, part.branch), List.of());
    return found.size() == 1
        && part.inFlight()
            .allMatch(each -> found.getFirst().contains(each.peer() + "->" + part.branch));
  }

  /** Whether the part's amounts appear in the output, in any format. */
  boolean mentions(Part part) {
    return Stream.concat(Stream.of(part.balance), part.entries.stream())
        .allMatch(amount -> amount == 0 || digits.contains("" + amount));
  }

  /** Each channel is checked only if the part {@code isRight}; otherwise, only their sum is. */
  Optional<Fault> check(Part part, boolean isRight) {
    List<String> found = lines.getOrDefault(Map.entry(part.snapshot, part.branch), List.of());
    if (found.size() != 1) {
      return Optional.empty();
    }
    long balance = Long.parseLong(found.getFirst().split("[:,]", 3)[1]);
    if (balance != part.balance) {
      return fault(
          part,
          "%s for %s, but %2$s returned %s"
              .formatted(dollars(balance), part.branch, dollars(part.balance)));
    }
    Map<String, Long> printed = new TreeMap<>();
    CHANNEL
        .matcher(found.getFirst())
        .results()
        .filter(each -> part.peers.contains(each.group(1)) && each.group(2).equals(part.branch))
        .forEach(each -> printed.merge(each.group(1), Long.parseLong(each.group(3)), Long::sum));
    for (Map.Entry<String, Long> channel : printed.entrySet()) {
      String sender = channel.getKey();
      if (isRight && !Channels.isPossible(part, sender, channel.getValue())) {
        return fault(
            part,
            "%s in flight from %s to %s, but it was %s"
                .formatted(
                    dollars(channel.getValue()),
                    sender,
                    part.branch,
                    dollars(Channels.inFlight(part, sender))));
      }
    }
    long sum = printed.values().stream().mapToLong(Long::longValue).sum();
    return printed.size() == part.entries.size() && sum != part.channels
        ? fault(
            part,
            "%s in flight to %s, but %2$s returned %s"
                .formatted(dollars(sum), part.branch, dollars(part.channels)))
        : Optional.empty();
  }

  private static Optional<Fault> fault(Part part, String what) {
    String sentence = "for snapshot %d, the controller printed %s".formatted(part.snapshot, what);
    return Optional.of(new Fault(Mistake.PRINTED_WRONG, CONTROLLER, part.snapshot, sentence));
  }
}
