package cutline.grader.judge;

import static cutline.trace.EventText.dollars;

import cutline.grader.judge.Part.Transfer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Checks how parts with the right sum divide it between the balance and each channel. */
final class Channels {

  private final boolean isOrdered;

  /**
   * Whether {@code channel_state} has a place for each channel, and perhaps one for the branch
   * itself. Other banks list single transfers, or leave out empty channels.
   */
  final boolean hasPlaces;

  /** Whether a part was right only in another order than that of {@code InitBranch}. */
  boolean hasOwnOrder;

  /** The orders of senders that fit all parts of each branch so far. */
  private final Map<String, List<List<String>>> orders = new HashMap<>();

  Channels(Snapshots snapshots, boolean isOrdered) {
    int branches = snapshots.traffic.branches().size();
    List<Integer> sizes = snapshots.parts().map(part -> part.listed.size()).distinct().toList();
    this.isOrdered = isOrdered;
    this.hasPlaces =
        (sizes.equals(List.of(branches - 1)) || sizes.equals(List.of(branches)))
            && snapshots.parts().anyMatch(part -> part.listed.contains(0L));
  }

  Optional<Fault> check(Part part) {
    List<Transfer> inFlight = part.inFlight().toList();
    if (!inFlight.isEmpty()
        && part.channels < inFlight.stream().mapToLong(Transfer::amount).sum()) {
      Set<Transfer> counted = Explanation.of(part).map(Explanation::inBalance).orElse(Set.of());
      return Optional.of(
          Mistake.BALANCE_CHANGED.fault(
              part,
              inFlight.stream().filter(counted::contains).findFirst().orElse(inFlight.getFirst())));
    }
    long received = part.incoming().mapToLong(Transfer::amount).sum();
    if (part.channels > received) {
      return Optional.of(
          Fault.of(
              Mistake.WRONG_CHANNEL,
              part,
              "returned %s in flight in snapshot %d, but had been sent only %s"
                  .formatted(dollars(part.channels), part.snapshot, dollars(received))));
    }
    if (isOrdered && part.entries.size() != part.peers.size()) {
      return Optional.of(wrongLength(part));
    }
    if (!isOrdered && !hasPlaces) {
      return Optional.empty();
    }
    List<String> senders = part.entries.size() > part.peers.size() ? part.branches : part.peers;
    List<List<String>> possible =
        orders.computeIfAbsent(
            part.branch, _ -> isOrdered ? List.of(senders) : permutations(senders));
    List<List<String>> fitting =
        possible.stream().filter(order -> misfit(part, order).isEmpty()).toList();
    if (fitting.isEmpty()) {
      return misfit(part, possible.getFirst());
    }
    orders.put(part.branch, fitting);
    hasOwnOrder |=
        fitting.stream()
            .map(order -> order.stream().filter(part.peers::contains).toList())
            .noneMatch(part.peers::equals);
    return Optional.empty();
  }

  static Fault wrongLength(Part part) {
    int entries = part.listed.size();
    int channels = part.peers.size();
    return Fault.of(
        Mistake.WRONG_ENTRIES,
        part,
        "returned a channel_state with %d %s for %d %s: it must have one amount for each"
            .formatted(
                entries,
                entries == 1 ? "entry" : "entries",
                channels,
                channels == 1 ? "channel" : "channels"));
  }

  private static Optional<Fault> misfit(Part part, List<String> order) {
    for (int place = 0; place < order.size(); place++) {
      String sender = order.get(place);
      long amount = part.entries.get(place);
      if (!isPossible(part, sender, amount)) {
        return Optional.of(
            Fault.of(
                Mistake.WRONG_CHANNEL,
                part,
                "returned %s for the channel from %s in snapshot %d, but %s was in flight there"
                    .formatted(
                        dollars(amount), sender, part.snapshot, dollars(inFlight(part, sender)))));
      }
    }
    return Optional.empty();
  }

  static long inFlight(Part part, String sender) {
    return part.inFlight()
        .filter(each -> each.peer().equals(sender))
        .mapToLong(Transfer::amount)
        .sum();
  }

  /**
   * Whether a correct branch can record this amount for a channel. It includes all money that
   * arrived after the cut. It may also include the last transfers before the cut, which the branch
   * hadn't handled yet.
   */
  static boolean isPossible(Part part, String sender, long amount) {
    long extra = amount - inFlight(part, sender);
    if (extra <= 0) {
      return extra == 0;
    }
    List<Transfer> earlier =
        part.incoming()
            .filter(each -> each.peer().equals(sender) && each.index() < part.cut)
            .toList();

    long sum = 0;
    for (int index = earlier.size() - 1; index >= 0 && sum < extra; index--) {
      sum += earlier.get(index).amount();
    }
    // A branch may handle several connections in any order, so then only the limits are known.
    long connections =
        earlier.stream().map(each -> each.event().message().connection()).distinct().count();
    return sum == extra || (connections > 1 && extra < sum);
  }

  private static List<List<String>> permutations(List<String> names) {
    List<List<String>> all = new ArrayList<>();
    for (String first : names) {
      for (List<String> rest :
          permutations(names.stream().filter(each -> !each.equals(first)).toList())) {
        all.add(Stream.concat(Stream.of(first), rest.stream()).toList());
      }
    }
    return names.isEmpty() ? List.of(names) : all;
  }
}
