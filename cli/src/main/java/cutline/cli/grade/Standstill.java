package cutline.cli.grade;

import cutline.cli.grade.BankMessage.Kind;
import cutline.cli.grade.Recording.Event;
import cutline.cli.grade.Recording.Message;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Finds out what a bank is waiting for if it stops sending money, or a snapshot doesn't end. */
final class Standstill {

  /** Some banks seldom send money, and some controllers wait before they ask for a snapshot. */
  private static final long TIMEOUT = micros(30);

  /** A branch sends the next message of a snapshot much sooner, even if Cutline delays money. */
  private static final long SILENCE = micros(10);

  private static final int MIN_OVERDUE = 10;

  private final Snapshots snapshots;
  private final List<String> branches;
  private final List<Event> events;
  private final Optional<Long> snapshot;

  Standstill(Snapshots snapshots) {
    this.snapshots = snapshots;
    this.branches = snapshots.branches();
    this.events = snapshots.events();
    this.snapshot = snapshots.unfinished();
  }

  private static long micros(int seconds) {
    return Duration.ofSeconds(seconds).toNanos() / 1_000;
  }

  /** Whether the bank has been waiting for too long. */
  boolean isReached() {
    return isWithoutMoney()
        || isPast(TIMEOUT, message -> message.from().equals(Recording.CONTROLLER))
        || isDeadlocked()
        || snapshot.filter(this::isStuck).isPresent();
  }

  private boolean isWithoutMoney() {
    return isPast(TIMEOUT, message -> message.isMoney() || message.kind() == Kind.INIT_BRANCH);
  }

  private boolean isStuck(long unfinished) {
    return isPast(
        snapshots.debtor(unfinished).isPresent() ? SILENCE : TIMEOUT, isPartOf(unfinished));
  }

  private static Predicate<Message> isPartOf(long snapshot) {
    return message ->
        message.value() == snapshot && !message.isMoney() && message.kind() != Kind.INIT_BRANCH;
  }

  /** Whether the bank can't just be slow, because it has done so much else in the meantime. */
  boolean isCertain() {
    return hasOnlyMoneyStopped()
        || snapshot.flatMap(snapshots::debtor).filter(this::hasContinued).isPresent();
  }

  /** Whether the bank has taken many more snapshots since it stopped sending money. */
  boolean hasOnlyMoneyStopped() {
    return isWithoutMoney() && partsSinceMoney() / branches.size() >= MIN_OVERDUE;
  }

  private long partsSinceMoney() {
    return events.reversed().stream()
        .takeWhile(event -> !event.message().isMoney())
        .filter(event -> !event.isArrival() && event.message().kind() == Kind.RETURN_SNAPSHOT)
        .count();
  }

  /**
   * Whether a branch that owes its part has all markers, and has since sent more messages than it
   * can still have had to read before them.
   */
  private boolean hasContinued(String branch) {
    long unfinished = snapshot.orElseThrow();
    List<Event> history = snapshots.history(branch);
    int last = history.size() - 1;
    while (!history.get(last).isArrival()
        || !isPartOf(unfinished).test(history.get(last).message())) {
      last--;
    }
    return new Part(branch, unfinished, history).markersFrom.size() == branches.size() - 1
        && history.stream().skip(last).filter(event -> !event.isArrival()).count() > last;
  }

  private boolean isDeadlocked() {
    return snapshot.isPresent()
        && isPast(SILENCE, _ -> true)
        && !Collections.disjoint(branches, sent(_ -> true));
  }

  /** Whether there were such messages, but none during the last {@code time}. */
  private boolean isPast(long time, Predicate<Message> wanted) {
    return events.reversed().stream()
        .filter(event -> wanted.test(event.message()))
        .findFirst()
        .map(event -> snapshots.now() - event.at() > time)
        .orElse(false);
  }

  /** Returns nothing if the bank may just be slow. */
  Optional<Fault> cause() {
    Set<String> started = programs(true, message -> message.kind() == Kind.INIT_BRANCH);
    for (String branch : branches) {
      if (!started.contains(branch)) {
        return snapshots.isEmpty()
            ? controller(Mistake.NO_SNAPSHOTS, "sent nothing to the branches")
            : controller(
                Mistake.UNREADABLE, "sent %s no InitBranch in Protocol Buffers".formatted(branch));
      }
    }
    if (isDeadlocked()) {
      // On a very busy machine, a program that has just started can be silent for many seconds.
      return !isPast(TIMEOUT, _ -> true)
          ? Optional.empty()
          : branches(
              Mistake.STOPPED,
              "stopped sending while snapshot %d was running: does each hold a lock while it waits for"
                      .formatted(snapshot.orElseThrow())
                  + " another one?");
    }
    if (isWithoutMoney()) {
      return events.stream().anyMatch(event -> event.message().isMoney())
          ? branches(Mistake.STOPPED, "stopped sending money")
          : branches(Mistake.NO_TRANSFERS, "sent no Transfer in Protocol Buffers");
    }
    if (events.stream().noneMatch(event -> event.message().kind() == Kind.INIT_SNAPSHOT)) {
      return controller(Mistake.NO_SNAPSHOTS, "never started a snapshot");
    }
    return snapshot.flatMap(this::cause);
  }

  private Optional<Fault> controller(Mistake mistake, String predicate) {
    return fault(mistake, Recording.CONTROLLER, "the controller " + predicate);
  }

  private Optional<Fault> branches(Mistake mistake, String predicate) {
    return fault(mistake, branches.getFirst(), "the branches " + predicate);
  }

  private Optional<Fault> fault(Mistake mistake, String program, String sentence) {
    return Optional.of(new Fault(mistake, program, snapshot.orElse(null), sentence));
  }

  private Optional<Fault> cause(long unfinished) {
    boolean isMarkerMissing = false;
    for (String from : branches) {
      for (String to : branches) {
        if (!from.equals(to) && !sent(marker(from, to, unfinished)).contains(from)) {
          isMarkerMissing = true;
          if (isOverdue(from, to, unfinished)) {
            return fault(
                Mistake.MARKER_MISSING,
                from,
                "%s never sent %s a marker for snapshot %d".formatted(from, to, unfinished));
          }
        }
      }
    }
    if (isMarkerMissing || !isStuck(unfinished)) {
      return Optional.empty();
    }
    return snapshots
        .debtor(unfinished)
        .map(branch ->
            fault(
                Mistake.NOT_FINISHED,
                branch,
                "%s never returned its part of snapshot %d, although all markers had arrived"
                    .formatted(branch, unfinished)))
        .orElseGet(() ->
            controller(
                Mistake.NO_SNAPSHOTS,
                "never asked all branches for their parts of snapshot " + unfinished));
  }

  private static Predicate<Message> marker(String from, String to, long snapshot) {
    return message ->
        message.isOf(Kind.MARKER, snapshot)
            && message.from().equals(from)
            && message.to().equals(to);
  }

  /**
   * Whether the branch has forgotten its marker. A branch that can't keep up may still have to send
   * older money first, so this compares how much it sent before and after it had to send the
   * marker.
   */
  private boolean isOverdue(String from, String to, long unfinished) {
    int before = 0;
    int after = 0;
    boolean isTriggered = false;
    long last = 0;
    for (Event event : events) {
      Message message = event.message();
      if (event.program().equals(from) && event.isArrival()) {
        isTriggered |=
            message.isOf(Kind.MARKER, unfinished) || message.isOf(Kind.INIT_SNAPSHOT, unfinished);
      } else if (event.program().equals(from)) {
        last = event.at();
        before += !isTriggered && message.to().equals(to) ? 1 : 0;
        after += isTriggered && message.to().equals(to) ? 1 : 0;
      }
    }
    return isTriggered && (after > 2 * before + MIN_OVERDUE || snapshots.now() - last > SILENCE);
  }

  private Set<String> sent(Predicate<Message> wanted) {
    return programs(false, wanted);
  }

  private Set<String> programs(boolean arrived, Predicate<Message> wanted) {
    Set<String> programs = new HashSet<>();
    for (Event event : events) {
      if (event.isArrival() == arrived && wanted.test(event.message())) {
        programs.add(event.program());
      }
    }
    return programs;
  }
}
