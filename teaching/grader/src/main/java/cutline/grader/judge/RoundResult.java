package cutline.grader.judge;

import static cutline.grader.traffic.Route.CONTROLLER;
import static cutline.trace.EventText.dollars;

import cutline.grader.judge.Gradability.FalseStart;
import cutline.grader.traffic.BankMessage.Kind;
import cutline.grader.traffic.Occurrence;
import cutline.grader.traffic.Program;
import cutline.grader.traffic.Round;
import cutline.grader.traffic.Traffic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The judgment of one round, which depends only on the arguments of the constructor. */
public final class RoundResult {

  /** This is well above the proxy's delays, so a short timeout can't make a branch fail. */
  private static final long MIN_ANSWER_TIMEOUT = 15_000;

  private static final long HARMLESS_HOLD = 1_000;

  private static final String BACKLOG =
      "a branch reads more slowly than money arrives, and has fallen seconds behind; try a longer interval, such as 2000 in place of {interval} in --branch";

  private static final Pattern TIMEOUT =
      Pattern.compile("(?i)timed ?out|timeout(error|exception)|i/o timeout");

  final Round round;
  final Audit audit;
  final Evidence evidence;
  final List<Fault> faults = new ArrayList<>();
  final List<String> notes = new ArrayList<>();

  /** Why the bank can't be graded in any round, if it can't. */
  Optional<String> ungradable;

  /** Why the branches didn't start, if they didn't. */
  private Optional<FalseStart> falseStart;

  /** Why the bank crashed or got stuck, if it did. */
  Optional<Fault> stop;

  /**
   * Whether the controller's output was compared with a whole snapshot that had money in flight.
   */
  boolean isOutputChecked;

  private final Duration timeout;
  private final Traffic traffic;
  private final Snapshots snapshots;
  private final List<Program> programs;
  private final Standstill standstill;
  private final boolean hasBacklog;
  private final boolean hasStopped;
  private final boolean isUnderstood;

  /** Whether a program gave up waiting, which a delay of ours may have caused. */
  private boolean hasTimedOut;

  /**
   * Judges a round, which may still be running.
   *
   * @param timeout the longest time for a round. A branch gets a third of it to answer a message.
   * @param orderedChannels whether {@code channel_state} must have the order of {@code InitBranch}
   * @param wasUnderstood whether {@link #isUnderstood} was true for an earlier round
   */
  public RoundResult(
      Round round,
      Traffic traffic,
      List<Program> programs,
      Duration timeout,
      boolean orderedChannels,
      boolean wasUnderstood) {
    this.round = round;
    this.traffic = traffic;
    this.programs = programs;
    this.snapshots = new Snapshots(traffic);
    this.audit = new Audit(snapshots, orderedChannels);
    this.timeout = timeout;
    this.evidence = Evidence.of(round, snapshots);
    this.standstill = new Standstill(snapshots, programs);
    Optional<Fault> stop = standstill.fault(answerTimeout());
    faults.addAll(audit.faults);
    stop.ifPresent(faults::add);
    programs.stream().filter(each -> each.name().equals(CONTROLLER)).forEach(this::checkController);
    // Without a disturbance, a backlog is short, and matters only if it explains a fault.
    this.hasBacklog = standstill.hasBacklog() && (round.isDisturbed() || !faults.isEmpty());
    this.hasStopped = stop.isPresent() || standstill.hasEnded() || hasBacklog;
    // If we read every amount as twice its value, only the total shows it.
    this.isUnderstood =
        wasUnderstood
            || (audit.hasExactMoneyInFlight()
                && snapshots.opening().equals(Optional.of(round.total())));
    this.ungradable = Gradability.reason(round, audit, programs, faults, isUnderstood);
    isOutputChecked &= ungradable.isEmpty();
    this.falseStart =
        Gradability.falseStart(programs, faults)
            .filter(_ -> programs.stream().noneMatch(each -> each.name().equals(CONTROLLER)));
    // A timeout can explain why a bank got stuck, but not why it miscounted.
    boolean isExcused =
        round.isDisturbed()
            && stop.isPresent()
            && Stream.concat(traffic.branches().stream(), faults.stream().map(Fault::program))
                .flatMap(program -> lastLines(program).stream())
                .anyMatch(TIMEOUT.asPredicate());
    this.stop = stop.filter(_ -> !hasBacklog);
    this.hasTimedOut = standstill.hasControllerGivenUp();
    if (isExcused) {
      excuse();
    } else if (ungradable.isPresent()) {
      faults.clear();
    } else if (hasBacklog) {
      faults.clear();
      if (round != Round.LOAD) { // There, a busy machine may be to blame.
        faults.add(new Fault(Mistake.TOO_SLOW, traffic.branches().getFirst(), null, BACKLOG));
      }
    } else if (audit.exact() > 0) {
      addNotes();
    }
  }

  private long answerTimeout() {
    return Math.max(MIN_ANSWER_TIMEOUT, timeout.toMillis() / 3);
  }

  /**
   * Returns the result that counts after another attempt to start the branches. If that has failed
   * too, we can't know which error matters, so the result has both.
   *
   * @param how what was different in that attempt
   */
  public RoundResult then(String how, RoundResult later) {
    if (falseStart.isEmpty() || later.falseStart.isEmpty()) {
      return later;
    }
    falseStart = Optional.of(falseStart.get().then(how, later.falseStart.get()));
    ungradable = falseStart.map(FalseStart::reason);
    return this;
  }

  /** Withdraws this round's faults, because a delay of ours may have caused them. */
  void excuse() {
    hasTimedOut = true;
    stop = Optional.empty();
    faults.clear();
  }

  /** Whether the proxy held a greeting for so long that its receiver may have given up. */
  boolean hasHeldGreeting() {
    long released =
        Math.min(first(Occurrence.Type.GREETING_JOINED), first(Occurrence.Type.GREETING_ALONE));
    return released - first(Occurrence.Type.GREETING_HELD) > HARMLESS_HOLD;
  }

  /** Returns the time of the first such occurrence, or the current time if there is none. */
  private long first(Occurrence.Type type) {
    return traffic.occurrences().stream()
        .filter(each -> each.type() == type)
        .mapToLong(Occurrence::at)
        .min()
        .orElse(traffic.now());
  }

  private void checkController(Program controller) {
    PrintedSnapshots printed = new PrintedSnapshots(controller.output());
    snapshots
        .parts()
        .forEach(
            part -> printed.check(part, audit.rightParts.contains(part)).ifPresent(faults::add));
    isOutputChecked =
        snapshots.complete.stream()
            .filter(parts -> parts.stream().anyMatch(part -> part.inFlight().findAny().isPresent()))
            .anyMatch(parts ->
                parts.stream().allMatch(part -> printed.has(part) || printed.mentions(part)));
    if (isOutputChecked
        && snapshots
            .parts()
            .filter(part -> part.inFlight().findAny().isPresent())
            .noneMatch(printed::has)) {
      notes.add(
          "the controller's output has a format of its own, so its amounts were checked, but not their labels");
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
  }

  /**
   * Whether the round has its evidence, or can't get any more. A slow bank gets half the timeout
   * for further chances.
   */
  public boolean isOver() {
    if (hasStopped || hasTimedOut || traffic.isFull() || ungradable.isPresent()) {
      return true;
    }
    // Some mistakes show only in a second snapshot.
    return evidence.isEnough()
        && snapshots.complete.size() > 1
        && (evidence.isPlenty() || traffic.now() > timeout.toMillis() / 2)
        && (!faults.isEmpty() || (isSteady() && standstill.silent().isEmpty() && !isQuiet()));
  }

  private boolean isQuiet() {
    return standstill.isQuietSince(traffic.now() - answerTimeout());
  }

  private boolean isSteady() {
    return !snapshots.isSettling && !standstill.isNear();
  }

  /** Returns why no property can pass on this round's evidence, or nothing if one can. */
  Optional<String> doubt() {
    if (ungradable.isPresent()) {
      return ungradable.map(_ -> Grade.UNGRADABLE);
    }
    if (hasBacklog) {
      return Optional.of(BACKLOG);
    }
    if (hasTimedOut) {
      return Optional.of(
          "a program gave up while Cutline was delaying a message; let it wait longer for answers");
    }
    // What was checked before a stop still counts, unless the round looks for stops or for races.
    if (stop.isPresent()
        && (!evidence.isEnough() || !round.holdsMoney() || round == Round.SEGMENTS)) {
      return Optional.of("the bank stopped before the end of the round");
    }
    if (evidence.isEnough() && (isOver() || isSteady())) {
      return standstill
          .silent()
          .filter(part -> !isOver() && traffic.now() - part.time(part.cut) > answerTimeout())
          .map(part ->
              part.branch + " sent no money after the first snapshot; try a longer --timeout");
    }
    if (traffic.isFull()) {
      return Optional.of(
          "the bank sent more than Cutline can record; let it pause between messages");
    }
    if (snapshots.complete.isEmpty() && !hasSeen(Kind.RETRIEVE_SNAPSHOT)) {
      return Optional.of(
          "the controller never sent RetrieveSnapshot; if it is just slow, try a longer --timeout");
    }
    return Optional.of(
        snapshots.complete.isEmpty() || evidence.isEnough()
            ? "the time was up before a snapshot was complete; try a longer --timeout"
            : "too little happened (%s); let the bank send money more often, or try a longer --timeout"
                .formatted(evidence.text()));
  }

  /** Whether the bank can't be graded in any round. */
  public boolean isUngradable() {
    return ungradable.isPresent();
  }

  /**
   * Whether this round or an earlier one had an exact snapshot with money in flight. That shows
   * that Cutline reads the bank's messages correctly.
   */
  public boolean isUnderstood() {
    return isUnderstood;
  }

  /** Whether further rounds would show nothing more. */
  public boolean endsGrading() {
    return isUngradable() || shows(Mistake.TOO_SLOW);
  }

  /** Whether any connection between branches carried more than one message. */
  public boolean reusesConnections() {
    return Evidence.reusesConnections(traffic);
  }

  /** Whether the controller gave every branch its opening balance. */
  public boolean hasOpened() {
    return snapshots.opening().isPresent();
  }

  /** Whether any program sent a message of this kind. */
  public boolean hasSeen(Kind kind) {
    return !traffic.sent(kind).isEmpty();
  }

  boolean shows(Mistake wanted) {
    return mistakes().contains(wanted);
  }

  Set<Mistake> mistakes() {
    return faults.stream().map(Fault::mistake).collect(Collectors.toSet());
  }

  boolean violates(Property property) {
    return faults.stream().anyMatch(fault -> fault.mistake().property() == property);
  }

  List<String> lastLines(String program) {
    return programs.stream()
        .filter(each -> each.name().equals(program))
        .flatMap(each -> each.lastLines().stream())
        .toList();
  }
}
