package cutline.grader.judge;

import static cutline.trace.EventText.dollars;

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
 * Checks each part of each complete snapshot: first its markers, then its sum, then its channels.
 * The {@link Explanation} of a wrong sum only names the mistake.
 */
final class Audit {

  final Snapshots snapshots;
  final Channels channels;
  final List<Fault> faults = new ArrayList<>();
  final Set<Part> rightParts = new HashSet<>();

  /**
   * Whether a part recorded all of its money in flight, even if it listed the channels in a wrong
   * order.
   */
  boolean hasRecordedMoney;

  /**
   * Whether a balance is wrong right beside a transfer, and the amounts repeat too often to show
   * why.
   */
  boolean mayHideRace;

  private final Map<Part, Explanation> explanations = new HashMap<>();

  Audit(Snapshots snapshots, boolean orderedChannels) {
    this.snapshots = snapshots;
    this.channels = new Channels(snapshots, orderedChannels);
    Set<Long> repeated = checkRepeatedMarkers();
    Map<String, List<Part>> byBranch = new TreeMap<>();
    for (Part part : snapshots.parts().filter(each -> !repeated.contains(each.snapshot)).toList()) {
      if (!part.entries.equals(part.listed)) {
        faults.add(Channels.wrongLength(part));
      }
      checkArrivals(part)
          .ifPresentOrElse(
              faults::add,
              () -> byBranch.computeIfAbsent(part.branch, _ -> new ArrayList<>()).add(part));
    }
    byBranch.values().forEach(this::checkSums);
  }

  /** Returns the number of snapshots in which every branch was right. */
  int exact() {
    return (int) snapshots.complete.stream().filter(rightParts::containsAll).count();
  }

  /** An amount that is only right once we skip its label doesn't count. */
  boolean hasExactMoneyInFlight() {
    return snapshots.complete.stream()
        .filter(rightParts::containsAll)
        .flatMap(List::stream)
        .anyMatch(
            part -> part.entries.equals(part.listed) && part.inFlight().findAny().isPresent());
  }

  /** Returns what a branch probably counted. */
  Explanation explanation(Part part) {
    return Optional.ofNullable(explanations.get(part))
        .or(() -> Explanation.of(part))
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

  /**
   * Checks the parts of one branch. Once its balance is off for good, its later parts say nothing
   * new.
   */
  private void checkSums(List<Part> parts) {
    for (int index = 0; index < parts.size(); index++) {
      Part part = parts.get(index);
      if (part.difference() == 0) {
        channels.check(part).ifPresentOrElse(faults::add, () -> rightParts.add(part));
        hasRecordedMoney |=
            part.inFlight().findAny().isPresent()
                && (rightParts.contains(part) || part.balance == part.rightBalance());
      } else if (isOffForGood(parts.subList(index, parts.size()))) {
        faults.add(loss(part));
        return;
      } else {
        faults.add(
            Explanation.of(part)
                .flatMap(each -> each.fault(part))
                .or(() -> Explanation.balanceFault(part))
                .filter(fault -> isProven(fault, part))
                .orElseGet(() -> plain(Mistake.WRONG_SUM, part)));
        mayHideRace |=
            !part.hasDistinctAmounts()
                && part.balance != part.rightBalance()
                && part.hadChanceForRace();
      }
    }
  }

  /**
   * Whether the balance is wrong from the first of these parts on, and no late handling explains
   * the last two.
   */
  private static boolean isOffForGood(List<Part> parts) {
    return parts.size() > 1
        && parts.stream()
            .noneMatch(each -> each.difference() == 0 || each.balance == each.rightBalance())
        && (parts.reversed().stream().limit(2).allMatch(each -> Explanation.balance(each).isEmpty())
            || (parts.size() > 2 && parts.stream().map(Part::difference).distinct().count() == 1));
  }

  /**
   * If amounts repeat, almost any sum has an explanation. Then only a gap in the channels beside a
   * right balance is certain.
   */
  private static boolean isProven(Fault fault, Part part) {
    return part.hasDistinctAmounts()
        || (fault.mistake() == Mistake.NOT_RECORDED && part.balance == part.rightBalance());
  }

  /**
   * Whether a marker overtook money in a part that is wrong, and nothing shows that the bank
   * handles its connections in order.
   */
  boolean mayHideOvertaking() {
    return snapshots
            .parts()
            .anyMatch(part -> part.difference() != 0 && part.overtaken().findAny().isPresent())
        && (snapshots.parts().anyMatch(Part::actedOnOvertaker)
            || snapshots.parts().noneMatch(Part::waitedForMoney));
  }

  /**
   * Whether no snapshot is exact, and a branch may have missed a transfer. That money would still
   * be missing in the last snapshot, so a right balance or a right sum there clears the branch.
   */
  boolean mayHideMisreading() {
    return exact() == 0
        && snapshots.complete.reversed().stream()
            .limit(1)
            .flatMap(List::stream)
            .anyMatch(part -> part.difference() != 0 && part.balance != part.rightBalance());
  }

  /** Whether every branch's balance matched its transfers in one of the last snapshots. */
  boolean endsWithRightBalances() {
    return snapshots.complete.reversed().stream()
        .limit(5)
        .flatMap(List::stream)
        .filter(part ->
            part.difference() == 0
                || part.balance == part.rightBalance()
                || (part.hasDistinctAmounts() && Explanation.balance(part).isPresent()))
        .map(part -> part.branch)
        .toList()
        .containsAll(snapshots.traffic.branches());
  }

  private Fault loss(Part part) {
    List<Transfer> early = part.incoming().filter(each -> each.index() < part.start).toList();
    boolean isOverwritten = early.stream().mapToLong(Transfer::amount).sum() == -part.difference();
    List<Transfer> lost = isOverwritten ? early : suspect(part).stream().toList();
    explanations.put(part, Explanation.right(part).without(lost));
    return isOverwritten
        ? Mistake.OVERWRITTEN.fault(part, early.getFirst())
        : plain(Mistake.MONEY_LOST, part);
  }

  /** Restates a fault whose cause isn't proven. */
  Fault withoutCause(Fault fault) {
    return snapshots
        .parts()
        .filter(part -> checkArrivals(part).equals(Optional.of(fault)))
        .map(part -> plain(Mistake.WRONG_SUM, part))
        .findFirst()
        .orElseThrow();
  }

  /** Says what was returned and what was expected, without naming a cause. */
  private static Fault plain(Mistake mistake, Part part) {
    long balance = part.rightBalance();
    return Fault.of(
        mistake,
        part,
        "returned a balance of %s and %s in flight in snapshot %d; its messages call for %s and %s"
            .formatted(
                dollars(part.balance),
                dollars(part.channels),
                part.snapshot,
                dollars(balance),
                dollars(part.expected - balance)));
  }

  /** Returns the transfer that the branch lost, if only one has the right amount. */
  private static Optional<Transfer> suspect(Part part) {
    List<Transfer> suspects =
        part.transfers.stream()
            .filter(each -> each.index() < part.cut && each.change() == -part.difference())
            .toList();
    return suspects.size() == 1 ? Optional.of(suspects.getFirst()) : Optional.empty();
  }
}
