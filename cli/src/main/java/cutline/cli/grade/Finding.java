package cutline.cli.grade;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A mistake of the student's bank.
 *
 * @param fault the first fault that shows the mistake
 * @param rounds the rounds that show it
 * @param count how many faults show it
 */
record Finding(Fault fault, Set<Round> rounds, int count) {

  private static final Set<Mistake> WRONG_PARTS =
      EnumSet.range(Mistake.BALANCE_CHANGED, Mistake.RETURNED_EARLY);

  private static final Set<Mistake> STANDSTILLS =
      EnumSet.of(
          Mistake.MARKER_MISSING,
          Mistake.NOT_FINISHED,
          Mistake.STOPPED,
          Mistake.NO_TRANSFERS,
          Mistake.NO_SNAPSHOTS,
          Mistake.ENDED);

  private static final Set<Mistake> MISPLACED_MARKERS =
      EnumSet.of(Mistake.SENT_AFTER_MARKER, Mistake.SENT_BEFORE_SUBTRACTED);

  private static final Set<Mistake> LOSSES =
      EnumSet.of(Mistake.FIRST_MONEY_LOST, Mistake.MONEY_LOST, Mistake.WRONG_SUM);

  /**
   * The rounds in which several messages may arrive at once. On a very busy machine, this can also
   * happen in the others.
   */
  private static final Set<Round> JOINED = EnumSet.of(Round.SEGMENTS, Round.LOAD);

  /** If one mistake shows so much more often than another one, it probably causes both. */
  private static final int MUCH_MORE = 4;

  /** Returns one finding for each mistake, but leaves out the consequences of other mistakes. */
  static List<Finding> of(List<RoundResult> results) {
    Map<Mistake, Finding> findings = new EnumMap<>(Mistake.class);
    Stream.concat(
            notOneByOne(results).stream(),
            results.stream()
                .flatMap(result ->
                    result.faults().stream()
                        .map(fault -> new Finding(fault, EnumSet.of(result.round()), 1))))
        .forEach(finding -> findings.merge(finding.fault().mistake(), finding, Finding::with));
    int most =
        findings.values().stream()
            .filter(Finding::isOfWrongParts)
            .mapToInt(Finding::count)
            .max()
            .orElse(0);
    findings.values().removeIf(each -> each.isOfWrongParts() && each.count * MUCH_MORE <= most);
    Finding lost = findings.get(Mistake.MONEY_LOST);
    if (lost != null) {
      findings.values().removeIf(each -> each.isOfWrongParts() && each.count < lost.count);
    }
    List<Finding> all = List.copyOf(findings.values());
    findings.values().removeIf(each -> all.stream().anyMatch(other -> other.mayCause(each)));
    return List.copyOf(findings.values());
  }

  /**
   * Returns the rounds that may have failed only because a busy machine joined their messages,
   * which this bank can't read.
   */
  static List<Round> doubtfulRounds(List<RoundResult> results) {
    return results.stream()
        .filter(result -> !JOINED.contains(result.round()) && result.obstacle().isPresent())
        .filter(_ -> notOneByOne(results).isPresent())
        .map(RoundResult::round)
        .toList();
  }

  private boolean mayCause(Finding other) {
    // Under load, a misplaced marker can lead to sums that have no explanation and look like a
    // loss.
    if (other.fault.mistake() == Mistake.MONEY_LOST
        && MISPLACED_MARKERS.contains(fault.mistake())) {
      return other.rounds.size() < rounds.size();
    }
    return consequences(fault.mistake()).contains(other.fault.mistake())
        && (fault.mistake() != Mistake.NOT_ONE_BY_ONE
            || LOSSES.contains(other.fault.mistake())
            || JOINED.containsAll(other.rounds));
  }

  private boolean isOfWrongParts() {
    return WRONG_PARTS.contains(fault.mistake());
  }

  private Finding with(Finding next) {
    Set<Round> all = EnumSet.copyOf(rounds);
    all.addAll(next.rounds);
    return new Finding(fault, all, count + next.count);
  }

  private static Set<Mistake> consequences(Mistake mistake) {
    Set<Mistake> consequences = EnumSet.noneOf(Mistake.class);
    switch (mistake) {
      case NOT_ONE_BY_ONE, MARKER_OVERTAKES, MARKER_REPEATED -> {
        consequences.addAll(WRONG_PARTS);
        consequences.addAll(STANDSTILLS);
        if (mistake == Mistake.MARKER_OVERTAKES) {
          consequences.add(Mistake.NOT_ONE_BY_ONE);
        }
      }
      case FIRST_MONEY_LOST -> consequences.addAll(STANDSTILLS);
      case BALANCE_CHANGED ->
          consequences.addAll(
              EnumSet.of(
                  Mistake.SENT_AFTER_MARKER,
                  Mistake.COUNTED_TWICE,
                  Mistake.MONEY_LOST,
                  Mistake.WRONG_SUM));
      case SENT_AFTER_MARKER,
          SENT_BEFORE_SUBTRACTED,
          COUNTED_TWICE,
          RECORDED_TOO_LONG,
          NOT_RECORDED,
          MONEY_LOST ->
          consequences.add(Mistake.WRONG_SUM);
      default -> {}
    }
    return consequences;
  }

  /**
   * Finds out whether the bank comes to a standstill only if messages arrive joined or in parts. In
   * at least one of the other two rounds that can be compared, it must have worked. The first round
   * has only two branches.
   */
  private static Optional<Finding> notOneByOne(List<RoundResult> results) {
    boolean works =
        results.stream()
            .filter(result -> result.round() == Round.LATE || result.round() == Round.OVERTAKING)
            .anyMatch(result -> result.obstacle().isEmpty() && result.isConclusive());
    return results.stream()
        .filter(result -> works && result.round() == Round.SEGMENTS && !result.hasKeptReading())
        .flatMap(result -> result.obstacle().stream())
        .filter(fault -> !isUsual(fault.mistake(), results))
        .map(fault ->
            new Finding(
                new Fault(
                    Mistake.NOT_ONE_BY_ONE,
                    fault.program(),
                    fault.snapshot(),
                    "the bank stops when messages arrive joined or in parts: does it take what one"
                        + " recv returns for one message, or lose what a buffered reader has read?"),
                EnumSet.of(Round.SEGMENTS),
                1))
        .findFirst();
  }

  /** Whether this mistake also stopped the bank in most rounds in which messages aren't joined. */
  private static boolean isUsual(Mistake mistake, List<RoundResult> results) {
    return results.stream()
            .filter(result -> !JOINED.contains(result.round()))
            .flatMap(result -> result.obstacle().stream())
            .filter(fault -> fault.mistake() == mistake)
            .count()
        > 1;
  }
}
