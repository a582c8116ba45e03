package cutline.cli.grade;

import static cutline.trace.Story.dollars;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What happened in a round.
 *
 * @param obstacle what kept the bank from taking more snapshots, if anything did
 * @param usesPorts whether the branches introduce themselves with their ports, which Cutline
 *     changes
 */
record RoundResult(
    Round round, Audit audit, Optional<Fault> obstacle, List<Fault> faults, boolean usesPorts) {

  /** {@code output} is what the controller printed. */
  static RoundResult of(
      Round round, Audit audit, Optional<Fault> obstacle, String output, boolean usesPorts) {
    List<Fault> faults = new ArrayList<>(audit.faults());
    PrintedSnapshots printed = new PrintedSnapshots(output);
    audit
        .exactParts()
        .forEach(part -> printed.check(part, audit.explanation(part)).ifPresent(faults::add));
    obstacle.ifPresent(faults::add);
    audit
        .snapshots()
        .opening()
        // A controller may lose the remainder if it divides the total by the number of branches.
        .filter(opening -> Math.abs(opening - round.total()) >= round.branches)
        .ifPresent(opening ->
            faults.add(
                new Fault(
                    Mistake.WRONG_TOTAL,
                    Recording.CONTROLLER,
                    "the controller gave the branches %s, but the total is %s"
                        .formatted(dollars(opening), dollars(round.total())))));
    return new RoundResult(round, audit, obstacle, faults, usesPorts);
  }

  boolean isPassed() {
    return faults.isEmpty() && isConclusive();
  }

  /** Whether there were snapshots, and the bank could have taken more of them. */
  boolean isConclusive() {
    return audit.snapshots().size() > 0 && !new Standstill(audit.snapshots()).isReached();
  }

  /** Whether the bank kept taking exact snapshots after its transfers had stopped. */
  boolean hasKeptReading() {
    return audit.faults().isEmpty() && new Standstill(audit.snapshots()).hasOnlyMoneyStopped();
  }

  /** Whether money was in flight during a snapshot. */
  boolean hadMoneyInFlight() {
    return !audit.snapshots().withMoneyInFlight().isEmpty();
  }

  /**
   * Whether the bank ended before anything happened. That isn't its fault if an unrelated program
   * has taken a branch's port, or has connected to it.
   */
  boolean isFalseStart() {
    return audit.snapshots().events().stream().noneMatch(event -> event.message().isMoney())
        && obstacle
            .map(Fault::mistake)
            .filter(mistake -> mistake == Mistake.ENDED || mistake == Mistake.NO_SNAPSHOTS)
            .isPresent();
  }

  /** Whether the other rounds can't work either. */
  boolean isHopeless() {
    return !hadMoneyInFlight() && obstacle.filter(fault -> fault.mistake().isBasic()).isPresent();
  }

  /** Returns how much money was lost because the total can't be divided evenly. */
  long lostRemainder() {
    long lost = round.total() - audit.snapshots().opening().orElse(0L);
    return lost > 0 && lost < round.branches ? lost : 0;
  }
}
