package cutline.grader.judge;

import static cutline.trace.Story.dollars;

import cutline.grader.judge.Part.Transfer;
import cutline.grader.traffic.BankMessage.Kind;
import cutline.grader.traffic.Event;
import cutline.grader.traffic.Route;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks each part of each complete snapshot: first its markers, then its sum, then its channels. A
 * part gets at most one fault. The {@link Explanation} of a wrong sum only names the mistake.
 */
final class Audit {

  final Snapshots snapshots;
  final Channels channels;
  final List<Fault> faults = new ArrayList<>();
  final Set<Part> rightParts = new HashSet<>();
  private final Map<Part, Explanation> explanations = new HashMap<>();

  Audit(Snapshots snapshots, boolean orderedChannels) {
    this.snapshots = snapshots;
    this.channels = new Channels(snapshots, orderedChannels);
    Set<Long> repeated = checkRepeatedMarkers();
    Map<String, List<Part>> byBranch = new TreeMap<>();
    // If every list is too long and every sum too large, the lists contain more than amounts.
    boolean hasLabels =
        snapshots
            .parts()
            .allMatch(part ->
                part.entries.size() >= 2 * part.peers.size()
                    && part.difference() > 0
                    && Explanation.of(part, 0).isEmpty());
    for (List<Part> parts : snapshots.complete) {
      List<Fault> missing = parts.stream().flatMap(part -> part.missingMarker().stream()).toList();
      faults.addAll(missing);
      if (missing.isEmpty() && !repeated.contains(parts.getFirst().snapshot)) {
        for (Part part : parts) {
          (hasLabels ? Optional.of(Channels.wrongLength(part)) : checkArrivals(part))
              .ifPresentOrElse(
                  faults::add,
                  () -> byBranch.computeIfAbsent(part.branch, _ -> new ArrayList<>()).add(part));
        }
      }
    }
    byBranch.values().forEach(this::checkSums);
    if (faults.stream().anyMatch(fault -> fault.mistake().namesPayment())) {
      faults.removeIf(fault -> fault.mistake() == Mistake.WRONG_SUM);
    }
  }

  /** Returns the number of snapshots in which every branch was right. */
  int exact() {
    return (int) snapshots.complete.stream().filter(rightParts::containsAll).count();
  }

  /** Returns what a branch probably counted. */
  Explanation explanation(Part part) {
    return Optional.ofNullable(explanations.get(part))
        .or(() -> Explanation.of(part, 0))
        .orElseGet(() -> Explanation.right(part));
  }

  private Set<Long> checkRepeatedMarkers() {
    Set<Map.Entry<Route, Long>> seen = new HashSet<>();
    Set<Long> repeated = new HashSet<>();
    for (Event event : snapshots.traffic.sent(Kind.MARKER)) {
      long id = event.message().value();
      if (snapshots.started.containsKey(id)
          && !seen.add(Map.entry(event.message().route(), id))
          && repeated.add(id)) {
        String sentence =
            "%s sent %s more than one marker for snapshot %d"
                .formatted(event.program(), event.peer(), id);
        faults.add(new Fault(Mistake.MARKER_REPEATED, event.program(), id, sentence));
      }
    }
    return repeated;
  }

  /** A marker may arrive ahead of money if the branch still handles the two in order. */
  private static Optional<Fault> checkArrivals(Part part) {
    if (!part.openChannels().isEmpty()) {
      return Optional.of(
          Fault.of(
              Mistake.RETURNED_EARLY,
              part,
              "returned its part of snapshot %d before the marker from %s had arrived"
                  .formatted(part.snapshot, part.openChannels().getFirst())));
    }
    return part.overtaken()
        .findFirst()
        .filter(_ -> part.difference() < 0)
        .map(money ->
            new Fault(
                Mistake.MARKER_OVERTAKES,
                money.peer(),
                part.snapshot,
                ("%s sent %s a marker on a different connection from the %s before it,"
                        + " and the marker arrived first")
                    .formatted(money.peer(), part.branch, dollars(money.amount()))));
  }

  /** Checks the parts of one branch. Money that it has lost for good is reported only once. */
  private void checkSums(List<Part> parts) {
    List<Transfer> lost = new ArrayList<>(lostAtStart(parts));
    // How much the branch's balance has been off since an earlier snapshot.
    long error = -lost.stream().mapToLong(Transfer::amount).sum();
    for (int index = 0; index < parts.size(); index++) {
      Part part = parts.get(index);
      if (part.difference() == 0) {
        channels.check(part).ifPresentOrElse(faults::add, () -> rightParts.add(part));
        continue;
      }
      long difference = part.difference() - error;
      Optional<Explanation> explanation = Explanation.of(part, error);
      Optional<Fault> named = explanation.flatMap(each -> each.fault(part));
      String amount =
          dollars(Math.abs(difference)) + (difference < 0 ? " too little" : " too much");
      boolean persists =
          index + 1 < parts.size() && parts.get(index + 1).difference() == part.difference();
      if (difference != 0 && named.isEmpty() && persists) {
        Optional<Transfer> suspect = suspect(part, difference);
        suspect.ifPresent(lost::add);
        error += difference;
        faults.add(
            Fault.of(
                Mistake.MONEY_LOST,
                part,
                suspect
                    .map(each ->
                        (each.isArrival() ? "never added " : "never subtracted ")
                            + each.description())
                    .orElse("has had %s since snapshot %d".formatted(amount, part.snapshot))));
      } else if (difference != 0) {
        faults.add(
            named.orElse(
                Fault.of(
                    Mistake.WRONG_SUM,
                    part,
                    "returned %s in snapshot %d".formatted(amount, part.snapshot))));
      }
      explanations.put(part, explanation.orElseGet(() -> Explanation.right(part)).without(lost));
    }
  }

  /** Returns the first money that arrived, if the branch lost it for good. */
  private List<Transfer> lostAtStart(List<Part> parts) {
    if (parts.stream().skip(1).anyMatch(Audit::hasRightBalance)) {
      return List.of(); // No money is gone for good, so any matching sum is a coincidence.
    }
    Part part = parts.getFirst();
    List<Transfer> early = part.incoming().filter(each -> each.index() < part.start).toList();
    if (part.difference() < 0
        && early.stream().mapToLong(Transfer::amount).sum() == -part.difference()) {
      faults.add(Mistake.OVERWRITTEN.fault(part, early.getFirst()));
      return early;
    }
    if (parts.size() < 2 || Explanation.of(parts.get(1), part.difference()).isEmpty()) {
      return List.of();
    }
    List<Transfer> first = Explanation.first(part.transfers, -part.difference()).orElse(List.of());
    if (!first.isEmpty()) {
      faults.add(Mistake.FIRST_MONEY_LOST.fault(part, first.getFirst()));
    }
    return first;
  }

  private static boolean hasRightBalance(Part part) {
    return part.balance - part.opening
        == Explanation.right(part).inBalance().stream().mapToLong(Transfer::change).sum();
  }

  /** Returns the transfer that the branch lost, if only one has the right amount. */
  private static Optional<Transfer> suspect(Part part, long difference) {
    List<Transfer> suspects =
        part.transfers.stream()
            .filter(each -> each.index() < part.cut && each.change() == -difference)
            .toList();
    return suspects.size() == 1 ? Optional.of(suspects.getFirst()) : Optional.empty();
  }
}
