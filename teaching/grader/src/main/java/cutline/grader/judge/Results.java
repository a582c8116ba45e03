package cutline.grader.judge;

import cutline.grader.judge.Grade.Finding;
import cutline.grader.judge.Grade.Mark;
import cutline.grader.judge.Grade.Row;
import cutline.grader.traffic.Event;
import cutline.grader.traffic.Round;
import cutline.grader.traffic.Traffic;
import cutline.trace.EventLog;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Combines the results of a bank's rounds. */
public final class Results {

  /** A round's messages until {@code now}, and the snapshot to show from it. */
  public record Picture(
      Round round, long snapshot, List<String> branches, List<Event> events, long now) {

    static Picture of(RoundResult result, long snapshot) {
      Traffic traffic = result.audit.snapshots.traffic;
      return new Picture(
          result.round, snapshot, traffic.branches(), traffic.events(), traffic.now());
    }

    public EventLog log() {
      Traffic traffic =
          new Traffic(branches, events, List.of(), now, Map.of(), Map.of(), Set.of(), false, false);
      return BankLog.of(new Audit(new Snapshots(traffic), false), snapshot);
    }
  }

  private final List<Round> rounds;
  private final Map<Round, RoundResult> results = new EnumMap<>(Round.class);

  /** The first runs that were replaced, but showed a race. */
  private final List<RoundResult> replaced = new ArrayList<>();

  /** Whether {@code load} counts only from its second run, which is too slow to provoke races. */
  private boolean isLoadSlowed;

  /** Each of these rounds is "not judged" until it has a result. */
  public Results(List<Round> rounds) {
    this.rounds = rounds;
  }

  /** Adds a result. A second run replaces the first only if it is better, or shows a backlog. */
  public void add(RoundResult result) {
    RoundResult first = results.putIfAbsent(result.round, result);
    if (first == null) {
      return;
    }
    if (result.round == Round.SEGMENTS) {
      // This run held the greeting, too, but joined and split nothing. Unless it has worked, the
      // hold may have broken the bank.
      if (misreading(result).isPresent()
          || result.shows(Mistake.MONEY_LOST)
          || result.audit.snapshots.complete.isEmpty()) {
        first.excuse();
      }
    } else if (result.shows(Mistake.TOO_SLOW) || isBetter(result, first)) {
      results.put(result.round, result);
      isLoadSlowed |= result.round == Round.LOAD;
      // No disturbance explains a race between a branch's transfer and its own marker.
      first.faults.removeIf(
          each -> !each.mistake().namesTransfer() || each.mistake().property() != Property.MARKERS);
      if (!first.faults.isEmpty()) {
        replaced.add(first);
      }
    }
  }

  /** A tie goes to the second run, except in {@code load}, where that run is slower. */
  private static boolean isBetter(RoundResult second, RoundResult first) {
    int fewer = first.mistakes().size() - second.mistakes().size();
    return second.doubt().isEmpty() && (fewer > 0 || (fewer == 0 && second.round != Round.LOAD));
  }

  private List<RoundResult> runs() {
    return Stream.concat(replaced.stream(), results.values().stream())
        .sorted(Comparator.comparing(each -> each.round))
        .toList();
  }

  private boolean in(Round round, Predicate<RoundResult> condition) {
    return Optional.ofNullable(results.get(round)).filter(condition).isPresent();
  }

  private long count(Predicate<RoundResult> condition) {
    return results.values().stream().filter(condition).count();
  }

  /**
   * Returns the fault that shows that the bank breaks if messages are joined or split, but not
   * otherwise.
   */
  private Optional<Fault> misreading(RoundResult segments) {
    Predicate<RoundResult> works = each -> each.doubt().isEmpty() && each.stop.isEmpty();
    if (!in(Round.OVERTAKING, works) && !in(Round.LATE, works)) {
      return Optional.empty();
    }
    return segments.stop.or(() ->
        segments.faults.stream()
            .filter(fault ->
                fault.mistake() == Mistake.MONEY_LOST
                    ? count(each -> each.shows(Mistake.MONEY_LOST)) == 1
                    : fault.mistake().property() == Property.CHANNELS
                        && count(each -> !each.faults.isEmpty()) == 1)
            .findFirst());
  }

  /**
   * Whether a round may have failed only because of a disturbance that it doesn't test. On a busy
   * machine, messages can be late or joined in any round.
   */
  public boolean deservesSecondRun(Round round) {
    RoundResult result = results.get(round);
    if (result == null || result.faults.isEmpty()) {
      return false;
    }
    if (round == Round.SEGMENTS) {
      return result.hasHeldGreeting() && misreading(result).isPresent();
    }
    return mayHaveStalled(round)
        || (!round.isDisturbed()
            && result.mistakes().equals(Set.of(Mistake.NOT_RECORDED))
            && recordsChannels())
        || mustSeparateMessages(round);
  }

  /** Whether a round's second run must keep all messages apart. */
  public boolean mustSeparateMessages(Round round) {
    return round == Round.SEGMENTS
        || (!mayHaveStalled(round)
            && in(Round.SEGMENTS, each -> each.stop.isPresent() || each.shows(Mistake.MONEY_LOST)));
  }

  /** Whether a stall of the machine may have used up the controller's pause. */
  private boolean mayHaveStalled(Round round) {
    return !round.isDisturbed() && in(round, each -> each.shows(Mistake.RETURNED_EARLY));
  }

  /** Money that a marker overtook proves nothing if the bank misses other money in flight, too. */
  private boolean overtakes() {
    return in(
        Round.OVERTAKING,
        each ->
            each.shows(Mistake.MARKER_OVERTAKES)
                && (each.audit.snapshots.parts().anyMatch(Part::actedOnOvertaker)
                    || recordsChannels()));
  }

  private boolean recordsChannels() {
    return in(Round.LATE, each -> each.doubt().isEmpty() && !each.violates(Property.CHANNELS));
  }

  /** Returns the grade for the rounds so far. */
  public Grade grade() {
    List<Row> rows = new ArrayList<>();
    Map<Mistake, Finding> findings = new EnumMap<>(Mistake.class);
    Set<String> notes = new LinkedHashSet<>();
    String reason = null;
    for (RoundResult result : runs()) {
      for (Fault fault : faults(result)) {
        Finding finding =
            new Finding(
                fault.mistake(),
                fault.mistake().property(),
                fault.program(),
                fault.sentence(),
                result.lastLines(fault.program()),
                List.of(result.round),
                1);
        findings.merge(fault.mistake(), finding, Finding::with);
      }
      rows.add(
          new Row(
              result.round,
              result.round.branches,
              result.audit.snapshots.complete.size(),
              result.audit.exact(),
              result.evidence.text()));
      notes.addAll(result.notes);
      reason = result.ungradable.orElse(reason);
    }
    // Among thousands of transfers, a few wrong sums match some of them by chance.
    int unexplained =
        Optional.ofNullable(findings.get(Mistake.WRONG_SUM)).map(Finding::count).orElse(0);
    findings
        .values()
        .removeIf(each -> each.property() == Property.CHANNELS && 3 * each.count() < unexplained);
    List<Finding> mistakes = causes(findings);
    List<Mark> marks = new ArrayList<>();
    for (Property property : Property.values()) {
      if (mistakes.stream().anyMatch(each -> each.property() == property)) {
        marks.add(new Mark(property, Outcome.FAILED, null));
      } else if (rounds.contains(property.round)) {
        String doubt = doubt(property).orElse(null);
        marks.add(new Mark(property, doubt == null ? Outcome.PASSED : Outcome.NOT_JUDGED, doubt));
      }
    }
    return Grade.of(reason, marks, rows, mistakes, reviews(marks), List.copyOf(notes));
  }

  /**
   * Returns the reasons to read the bank. They have no commas, because the CSV doesn't quote them.
   */
  private List<String> reviews(List<Mark> marks) {
    List<String> reviews = new ArrayList<>();
    if (marks.stream().anyMatch(mark -> mark.outcome() == Outcome.NOT_JUDGED)) {
      reviews.add("some points weren't judged");
    }
    RoundResult load = results.get(Round.LOAD);
    if (load != null && marks.contains(new Mark(Property.CONSERVATION, Outcome.PASSED, null))) {
      long transfers = Evidence.transfers(load.audit.snapshots);
      if (transfers < Evidence.LOAD) {
        reviews.add(
            "it passed with too little load to show races (%d of %d transfers)"
                .formatted(transfers, Evidence.LOAD));
      }
    }
    return reviews;
  }

  /**
   * Leaves out the mistakes that others explain. One mistake in recording looks like several, so
   * this keeps only the most frequent one in {@code late}, or else in all rounds.
   */
  private List<Finding> causes(Map<Mistake, Finding> findings) {
    List<Finding> causes = new ArrayList<>(findings.values());
    causes.removeIf(
        each -> findings.keySet().stream().anyMatch(other -> other.explains(each.mistake())));
    List<Mistake> late =
        Optional.ofNullable(results.get(Round.LATE)).stream()
            .flatMap(run -> run.faults.stream())
            .map(Fault::mistake)
            .toList();
    Comparator<Finding> byFrequency =
        Comparator.comparingInt(each -> Collections.frequency(late, each.mistake()));
    causes.removeAll(
        causes.stream()
            .filter(each -> each.property() == Property.CHANNELS)
            .sorted(byFrequency.thenComparingInt(Finding::count).reversed())
            .skip(1)
            .toList());
    return causes;
  }

  private Optional<String> doubt(Property property) {
    RoundResult result = results.get(property.round);
    if (result == null) {
      return Optional.of("grading stopped before its round");
    }
    Optional<String> doubt = result.doubt();
    if (property == Property.OUTPUT) { // Any round can check the output.
      doubt =
          count(each -> each.isOutputChecked) > 0
              ? Optional.empty()
              : Optional.of(
                  doubt.orElse(
                      "the controller didn't print what the branches returned; does it flush its standard output?"));
    }
    return doubt.isEmpty() && isHidden(property, result)
        ? Optional.of("another mistake kept Cutline from checking this")
        : doubt;
  }

  /** Whether another mistake may hide one against this property, given the property's own round. */
  private boolean isHidden(Property property, RoundResult own) {
    return switch (property) {
      case COMPLETION -> false;
      case CHANNELS ->
          own.audit.exact() == 0
              || !own.audit.hasRecordedMoney
              || own.violates(property)
              || areMostFaultsInChannels();
      case MARKERS -> own.audit.mayHideOvertaking() || count(each -> each.audit.mayHideRace) > 0;
      case FRAMING ->
          own.shows(Mistake.MONEY_LOST)
              || own.shows(Mistake.MARKER_REPEATED)
              || own.audit.mayHideMisreading();
      case CONSERVATION ->
          own.audit.exact() == 0
              || isLoadSlowed
              || !own.audit.endsWithRightBalances()
              || own.violates(property);
      case OUTPUT -> own.violates(property);
    };
  }

  /**
   * Whether most faults concern channels, in the rounds that hold no money back. Another mistake
   * explains a few such faults, but not most.
   */
  private boolean areMostFaultsInChannels() {
    List<Property> violated =
        runs().stream()
            .filter(run -> !run.round.holdsMoney())
            .flatMap(run -> run.faults.stream())
            .map(fault -> fault.mistake().property())
            .toList();
    return 2 * Collections.frequency(violated, Property.CHANNELS) > violated.size();
  }

  /**
   * Returns a round's faults, without those that only follow from a misread message or an
   * unfinished part.
   */
  private List<Fault> faults(RoundResult result) {
    Fault sign = result.round == Round.SEGMENTS ? misreading(result).orElse(null) : null;
    if (sign != null) {
      return List.of(
          new Fault(
              Mistake.NOT_ONE_BY_ONE,
              sign.program(),
              sign.snapshot(),
              "when messages arrived joined or in parts, "
                  + sign.sentence()
                  + ": does it take what one recv returns for one message, or lose what a buffered reader has read?"));
    }
    boolean isEarly =
        !result.round.isDisturbed()
            && count(each -> each.shows(Mistake.RETURNED_EARLY) || each.shows(Mistake.TOO_SLOW))
                > 0;
    boolean overtakes = overtakes();
    // A bank's own threads can reorder its connections in any round.
    boolean isReordered = overtakes && recordsChannels();
    return result.faults.stream()
        .filter(each -> !isEarly || each.mistake().property() == Property.COMPLETION)
        .filter(each -> !isReordered || each.mistake().property() != Property.CHANNELS)
        .map(each ->
            overtakes || each.mistake() != Mistake.MARKER_OVERTAKES
                ? each
                : result.audit.withoutCause(each))
        .toList();
  }

  /**
   * Returns the first mistake that a snapshot can show, or else any snapshot. Needs at least one
   * result.
   */
  public Picture picture() {
    for (Finding finding : grade().mistakes()) {
      for (RoundResult result : runs()) {
        for (Fault fault : faults(result)) {
          Long snapshot = fault.snapshot();
          if (fault.mistake() == finding.mistake() && snapshot != null) {
            return Picture.of(result, snapshot);
          }
        }
      }
    }
    RoundResult example = results.getOrDefault(Round.LATE, results.values().iterator().next());
    long snapshot = example.audit.snapshots.withMoneyInFlight().stream().findFirst().orElse(1L);
    return Picture.of(example, snapshot);
  }
}
