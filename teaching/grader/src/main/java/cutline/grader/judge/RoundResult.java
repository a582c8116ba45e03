package cutline.grader.judge;

import static cutline.grader.traffic.Route.CONTROLLER;
import static cutline.trace.Story.dollars;

import cutline.grader.traffic.BankMessage.Kind;
import cutline.grader.traffic.Program;
import cutline.grader.traffic.Round;
import cutline.grader.traffic.Traffic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The judgment of one round, which depends only on the arguments of the constructor. */
public final class RoundResult {

  /**
   * A round runs at least this long after {@code InitBranch}, so that races get a chance to show.
   */
  private static final long MIN_DURATION = 5_000;

  /** This is well above the proxy's delays, so a short timeout can't make a branch fail. */
  private static final long MIN_ANSWER_TIMEOUT = 15_000;

  private static final Pattern TIMEOUT =
      Pattern.compile("(?i)timed ?out|timeout(error|exception)|i/o timeout");

  final Round round;
  final Audit audit;
  final List<Fault> faults = new ArrayList<>();
  final List<String> notes = new ArrayList<>();

  /** Why the bank can't be graded in any round, if it can't. */
  final Optional<String> ungradable;

  private final Traffic traffic;
  private final Snapshots snapshots;
  private final List<Program> programs;
  private final Standstill standstill;
  private final boolean hasStopped;

  /** Whether a program gave up waiting, which a delay of ours may have caused. */
  private final boolean hasTimedOut;

  /**
   * Judges a round, which may still be running.
   *
   * @param timeout the longest time for a round. A branch gets a third of it to answer a message.
   * @param orderedChannels whether {@code channel_state} must have the order of {@code InitBranch}
   */
  public RoundResult(
      Round round,
      Traffic traffic,
      List<Program> programs,
      Duration timeout,
      boolean orderedChannels) {
    this.round = round;
    this.traffic = traffic;
    this.programs = programs;
    this.snapshots = new Snapshots(traffic);
    this.audit = new Audit(snapshots, orderedChannels);
    this.standstill = new Standstill(snapshots, programs);
    Optional<Fault> stop = standstill.fault(Math.max(MIN_ANSWER_TIMEOUT, timeout.toMillis() / 3));
    this.hasStopped = stop.isPresent() || standstill.hasEnded();
    faults.addAll(audit.faults);
    stop.ifPresent(faults::add);
    programs.stream().filter(each -> each.name().equals(CONTROLLER)).forEach(this::checkController);
    this.ungradable = Gradability.reason(round, audit, programs, faults);
    // A timeout can explain why a bank got stuck, but not why it miscounted.
    boolean isExcused =
        round != Round.UNDISTURBED
            && shows(mistake -> mistake.suggestsMisreading() || mistake == Mistake.STOPPED)
            && Stream.concat(traffic.branches().stream(), faults.stream().map(Fault::program))
                .flatMap(program -> lastLines(program).stream())
                .anyMatch(TIMEOUT.asPredicate());
    this.hasTimedOut = isExcused || standstill.hasControllerGivenUp();
    if (ungradable.isPresent() || isExcused) {
      faults.clear();
    } else if (audit.exact() > 0) {
      addNotes();
    }
  }

  private void checkController(Program controller) {
    PrintedSnapshots printed = new PrintedSnapshots(controller.output());
    snapshots
        .parts()
        .forEach(
            part -> printed.check(part, audit.rightParts.contains(part)).ifPresent(faults::add));
    if (printed.isEmpty() && snapshots.complete.size() > 1) {
      notes.add(
          "the controller's output wasn't checked, because it is buffered or has a format"
              + " of its own");
    }
    long opening = snapshots.opening().orElse(round.total());
    if (opening != round.total()) {
      String sentence =
          "the controller gave the branches %s, but the total is %s"
              .formatted(dollars(opening), dollars(round.total()));
      faults.add(new Fault(Mistake.WRONG_TOTAL, CONTROLLER, null, sentence));
    }
  }

  private void addNotes() {
    if (!audit.channels.hasPlaces) {
      notes.add("channel_state has no clear place for each channel, so only its sum was checked");
    } else if (audit.channels.hasOwnOrder) {
      notes.add(
          "channel_state isn't in the order of InitBranch; if your handout requires that "
              + "order, add --ordered-channels");
    }
    if (round == Round.LOAD
        && traffic.sent(Kind.TRANSFER).size() * 3L * round.interval < duration()) {
      notes.add("the branches sent money much less often than every 20 ms, so the load was light");
    }
  }

  private long duration() {
    return traffic.sent(Kind.INIT_BRANCH).stream()
        .findFirst()
        .map(first -> traffic.now() - first.at())
        .orElse(0L);
  }

  /**
   * Whether the round has its evidence, or can't get any more.
   *
   * @param hasFailedBefore whether the bank has failed another round
   */
  public boolean isOver(boolean hasFailedBefore) {
    if (hasStopped || hasTimedOut || traffic.isFull() || ungradable.isPresent()) {
      return true;
    }
    // Some mistakes show only in a second snapshot. Two rounds are enough to find them.
    int needed =
        round == Round.UNDISTURBED || round == Round.LATE || hasFailedBefore || !faults.isEmpty()
            ? 2
            : 1;
    return duration() >= MIN_DURATION
        && snapshots.complete.size() >= needed
        && hasSituation()
        && (!faults.isEmpty() || (isSteady() && standstill.silent().isEmpty()));
  }

  private boolean isSteady() {
    return !snapshots.isSettling && !standstill.isNear();
  }

  /** Whether a complete snapshot was taken in the situation that the round tests. */
  private boolean hasSituation() {
    return round == Round.UNDISTURBED
        ? snapshots.parts().anyMatch(part -> part.incoming().findAny().isPresent())
        : !snapshots.withMoneyInFlight().isEmpty();
  }

  /** Returns why the round is neither passed nor failed, or nothing if it is one of them. */
  Optional<String> doubt() {
    if (!faults.isEmpty() || ungradable.isPresent()) {
      return ungradable.map(_ -> Grade.UNGRADABLE);
    }
    if (hasTimedOut) {
      return Optional.of(
          "a program gave up while Cutline was delaying a message; let it wait longer for answers");
    }
    if (hasSituation() && (isOver(false) || isSteady())) {
      return Optional.empty();
    }
    if (traffic.isFull()) {
      return Optional.of(
          "the bank sent more than Cutline can record; let it pause between messages");
    }
    if (!hasSeen(Kind.RETRIEVE_SNAPSHOT)) {
      return Optional.of(
          "the controller never sent RetrieveSnapshot; if it is just slow, try a longer --timeout");
    }
    return Optional.of(
        snapshots.complete.isEmpty() || hasSituation()
            ? "the time was up before a snapshot was complete; try a longer --timeout"
            : "no snapshot had any payments to count; let the bank send money and take"
                + " snapshots more often");
  }

  /** Whether the bank can't be graded in any round. */
  public boolean isUngradable() {
    return ungradable.isPresent();
  }

  /** Whether the controller gave every branch its opening balance. */
  public boolean hasOpened() {
    return snapshots.opening().isPresent();
  }

  /** Whether any program sent a message of this kind. */
  public boolean hasSeen(Kind kind) {
    return !traffic.sent(kind).isEmpty();
  }

  boolean shows(Predicate<Mistake> wanted) {
    return faults.stream().map(Fault::mistake).anyMatch(wanted);
  }

  List<String> lastLines(String program) {
    return programs.stream()
        .filter(each -> each.name().equals(program))
        .flatMap(each -> each.lastLines().stream())
        .toList();
  }
}
