package cutline.grader.judge;

import cutline.grader.judge.Grade.Finding;
import cutline.grader.judge.Grade.Row;
import cutline.grader.traffic.Round;
import cutline.trace.EventLog;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Combines the results of a bank's rounds. */
public final class Results {

  /** A round, and the snapshot to show from it. */
  public record Picture(Round round, long snapshot, EventLog log) {}

  private final List<Round> rounds;
  private final Map<Round, RoundResult> results = new EnumMap<>(Round.class);

  /** Each of these rounds is "not judged" until it has a result. */
  public Results(List<Round> rounds) {
    this.rounds = rounds;
  }

  /** Adds a result, which replaces any earlier one of the same round. */
  public void add(RoundResult result) {
    results.put(result.round, result);
  }

  /**
   * Whether the bank breaks if messages are joined or split, but not in a round with the same
   * delays.
   */
  private boolean misreads() {
    RoundResult segments = results.get(Round.SEGMENTS);
    List<Round> working =
        wholeMessages()
            .filter(each -> !each.shows(Mistake::suggestsMisreading) && each.doubt().isEmpty())
            .map(each -> each.round)
            .toList();
    // The number of branches isn't to blame if the bank works with as many, or with both fewer and
    // more.
    return segments != null
        && segments.shows(mistake -> isSignOfMisreading(mistake, segments))
        && (working.contains(Round.OVERTAKING) || working.size() > 1);
  }

  /** A miscount is a sign only if no snapshot was exact, and whole messages never led to it. */
  private boolean isSignOfMisreading(Mistake mistake, RoundResult segments) {
    return mistake.suggestsMisreading()
        || (mistake.mayComeFromMisreading()
            && mistake.namesPayment()
            && segments.audit.exact() == 0
            && wholeMessages().noneMatch(each -> each.shows(Mistake::namesPayment)));
  }

  /** Returns the rounds in which messages are far enough apart to arrive one by one. */
  private Stream<RoundResult> wholeMessages() {
    return results.values().stream()
        .filter(each -> each.round != Round.SEGMENTS && each.round != Round.LOAD);
  }

  /**
   * Whether a round may have failed only for a mistake that another round is there to test. On a
   * busy machine, messages can be late, be joined or overtake each other in any round.
   */
  public boolean deservesSecondRun(Round round) {
    RoundResult result = results.get(round);
    if (result == null || result.faults.isEmpty() || (round == Round.SEGMENTS && misreads())) {
      return false;
    }
    if (round == Round.UNDISTURBED && result.shows(Mistake.RETURNED_EARLY::equals)) {
      return true; // A stall may have used up the controller's pause.
    }
    RoundResult late = results.get(Round.LATE);
    if (round == Round.UNDISTURBED
        && late != null
        && !result.shows(mistake -> !mistake.namesPayment() || !late.shows(mistake::equals))) {
      return true;
    }
    Predicate<RoundResult> overtakes = each -> each.shows(Mistake.MARKER_OVERTAKES::equals);
    return !overtakes.test(result) && (misreads() || wholeMessages().anyMatch(overtakes));
  }

  /** Returns the grade for the rounds so far. */
  public Grade grade() {
    List<Row> rows = new ArrayList<>();
    Map<Mistake, Finding> findings = new EnumMap<>(Mistake.class);
    Set<String> notes = new LinkedHashSet<>();
    String reason = null;
    for (Round round : rounds) {
      RoundResult result = results.get(round);
      if (result == null) {
        rows.add(
            Row.skipped(
                round, reason == null ? "grading stopped before this round" : Grade.UNGRADABLE));
        continue;
      }
      List<Fault> faults = faults(result);
      for (Fault fault : faults) {
        Finding finding =
            new Finding(
                fault.mistake(),
                fault.program(),
                fault.sentence(),
                result.lastLines(fault.program()),
                List.of(round),
                1);
        findings.merge(fault.mistake(), finding, Finding::with);
      }
      rows.add(row(result, faults));
      notes.addAll(result.notes);
      reason = result.ungradable.orElse(reason);
    }
    return Grade.of(reason, rows, List.copyOf(findings.values()), List.copyOf(notes));
  }

  private static Row row(RoundResult result, List<Fault> faults) {
    String doubt =
        faults.isEmpty() && !result.faults.isEmpty()
            ? result.faults.getLast().sentence()
                + ", but Cutline's delays may have joined messages, which this bank can't read"
            : result.doubt().orElse(null);
    Outcome judged = faults.isEmpty() ? Outcome.PASSED : Outcome.FAILED;
    Snapshots snapshots = result.audit.snapshots;
    return new Row(
        result.round,
        doubt == null ? judged : Outcome.NOT_JUDGED,
        doubt,
        result.round.branches,
        snapshots.complete.size(),
        result.audit.exact(),
        snapshots.withMoneyInFlight().size());
  }

  /**
   * Returns the faults to report. After a misread message, the other faults of that round mean
   * nothing.
   */
  private List<Fault> faults(RoundResult result) {
    if (!misreads() || result.round == Round.UNDISTURBED) {
      return result.faults;
    }
    if (result.round != Round.SEGMENTS) {
      // A backlog that Cutline releases may arrive joined, so such a fault must show in two rounds.
      return result.faults.stream()
          .filter(fault ->
              !fault.mistake().mayComeFromMisreading()
                  || wholeMessages().filter(each -> each.shows(fault.mistake()::equals)).count()
                      > 1)
          .toList();
    }
    return result.faults.stream()
        .filter(fault -> isSignOfMisreading(fault.mistake(), result))
        .map(fault ->
            new Fault(
                Mistake.NOT_ONE_BY_ONE,
                fault.program(),
                fault.snapshot(),
                "when messages arrived joined or in parts, "
                    + fault.sentence()
                    + ": does it take what one recv returns for one message, or lose what"
                    + " a buffered reader has read?"))
        .toList();
  }

  /**
   * Returns the first mistake that a snapshot can show, or else any snapshot. Needs at least one
   * result.
   */
  public Picture picture() {
    for (Mistake mistake : Mistake.values()) {
      for (RoundResult result : results.values()) {
        for (Fault fault : faults(result)) {
          Long snapshot = fault.snapshot();
          if (fault.mistake() == mistake && snapshot != null) {
            return new Picture(result.round, snapshot, BankLog.of(result.audit, snapshot));
          }
        }
      }
    }
    RoundResult example = results.getOrDefault(Round.LATE, results.values().iterator().next());
    long snapshot = example.audit.snapshots.withMoneyInFlight().stream().findFirst().orElse(1L);
    return new Picture(example.round, snapshot, BankLog.of(example.audit, snapshot));
  }
}
