package cutline.grader.judge;

import static cutline.grader.traffic.Route.CONTROLLER;
import static java.util.Objects.requireNonNull;

import cutline.grader.traffic.BankMessage.Kind;
import cutline.grader.traffic.Event;
import cutline.grader.traffic.Occurrence;
import cutline.grader.traffic.Program;
import cutline.grader.traffic.Traffic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Finds the program that has stopped a bank: the first one that ended, or that left a duty undone.
 */
final class Standstill {

  /** A fault, and when it started. */
  private record Cause(long since, Fault fault) {}

  private final Snapshots snapshots;
  private final Traffic traffic;
  private final List<Part> parts;

  /** The programs that have ended, in that order. */
  private final List<Program> ended;

  Standstill(Snapshots snapshots, List<Program> programs) {
    this.snapshots = snapshots;
    this.traffic = snapshots.traffic;
    this.parts = snapshots.started.values().stream().flatMap(List::stream).toList();
    this.ended =
        programs.stream()
            .filter(each -> each.exit() != null)
            .sorted(Comparator.comparingLong(each -> exit(each).at()))
            .toList();
  }

  private static Program.Exit exit(Program program) {
    return requireNonNull(program.exit());
  }

  /** Whether a program ended long enough ago for the others to have followed. */
  boolean hasEnded() {
    return !ended.isEmpty()
        && traffic.now() - exit(ended.getFirst()).at() >= Snapshots.SETTLING_TIME;
  }

  /**
   * Whether branches were still working through old connections in each of four seconds in a row.
   */
  boolean hasBacklog() {
    Set<Long> seconds =
        traffic.occurrences().stream()
            .filter(each -> each.type() == Occurrence.Type.READ_LATE)
            .map(each -> each.at() / 1_000)
            .collect(Collectors.toSet());
    return seconds.stream()
        .anyMatch(first -> LongStream.range(first, first + 4).allMatch(seconds::contains));
  }

  /** Whether the bank may be about to stop, so that it's too early to pass it. */
  boolean isNear() {
    return !ended.isEmpty() || overdue(traffic.now() - Snapshots.SETTLING_TIME).isPresent();
  }

  /** Whether the controller was the first to end, while Cutline was holding one of its requests. */
  boolean hasControllerGivenUp() {
    if (!hasEnded()
        || !ended.getFirst().name().equals(CONTROLLER)
        || !traffic.unreachable().isEmpty()) {
      return false;
    }
    long end = exit(ended.getFirst()).at();
    return hangUp().isEmpty()
        && traffic.sent(Kind.RETRIEVE_SNAPSHOT).stream()
            .anyMatch(request ->
                parts.stream()
                    .anyMatch(part ->
                        part.snapshot == request.message().value()
                            && part.branch.equals(request.peer())
                            && (!part.has(part.asked) || part.time(part.asked) > end)));
  }

  /**
   * {@code timeout} is how long a branch may take to answer. It may pause twice as long between two
   * transfers, because it chooses their times at random.
   */
  Optional<Fault> fault(long timeout) {
    if (hasEnded()) {
      return hasControllerGivenUp() ? Optional.empty() : blameEnd();
    }
    if (isNear()) {
      return overdue(traffic.now() - timeout);
    }
    long limit = traffic.now() - 2 * timeout;
    if (!isQuietSince(limit)) {
      return silent().filter(part -> part.time(part.cut) < limit).map(Standstill::stopped);
    }
    String branch = traffic.branches().getFirst();
    return Optional.of(
        traffic.sent(Kind.TRANSFER).isEmpty()
            ? new Fault(Mistake.NO_TRANSFERS, branch, null, "the branches sent no money")
            : new Fault(Mistake.STOPPED, branch, null, "the branches stopped sending money"));
  }

  /** Whether the bank was open by this time, and no branch has sent money since. */
  boolean isQuietSince(long time) {
    List<Event> transfers = traffic.sent(Kind.TRANSFER);
    List<Event> activity = transfers.isEmpty() ? traffic.sent(Kind.INIT_BRANCH) : transfers;
    return !activity.isEmpty() && activity.getLast().at() < time;
  }

  /** Returns the first part of a branch that hasn't sent any money since that snapshot. */
  Optional<Part> silent() {
    return snapshots
        .parts()
        .limit(traffic.branches().size())
        .filter(part ->
            part.transfers.stream().noneMatch(each -> !each.isArrival() && each.index() > part.cut))
        .findFirst();
  }

  private static Fault stopped(Part part) {
    return Fault.of(Mistake.STOPPED, part, "sent no money after snapshot " + part.snapshot);
  }

  private Optional<Fault> blameEnd() {
    Program first = ended.getFirst();
    Optional<Fault> earlier = overdue(exit(first).at() - Snapshots.SETTLING_TIME);
    Optional<Program> finished =
        ended.stream()
            .filter(each -> each.name().equals(CONTROLLER) && exit(each).code() == 0)
            .findFirst();
    Optional<Fault> hangUp = hangUp();
    if (finished.isPresent()
        && hangUp.isEmpty()
        && earlier.isEmpty()
        && !snapshots.complete.isEmpty()) {
      return Optional.empty(); // Branches may end as soon as the controller closes its connections.
    }
    if (!first.name().equals(CONTROLLER)) {
      // A program closes its connections before it ends, so its branches may end before a
      // controller that crashed.
      return Optional.of(
          end(
              ended.stream()
                  .filter(each ->
                      each.name().equals(CONTROLLER)
                          && traffic.hangUps().isEmpty()
                          && !traffic.events().isEmpty())
                  .findFirst()
                  .orElse(first)));
    }
    Optional<Fault> cause = hangUp.or(() -> earlier);
    String culprit = cause.map(Fault::program).orElse(CONTROLLER);
    return ended.stream()
        .filter(each -> each.name().equals(culprit))
        .findFirst()
        .map(Standstill::end)
        .or(() -> cause);
  }

  private static Fault end(Program program) {
    boolean isController = program.name().equals(CONTROLLER);
    int code = exit(program).code();
    String early =
        isController
            ? " before a snapshot was complete"
            : ", but a branch must run until it is stopped";
    String subject = isController ? "the controller" : program.name();
    return new Fault(
        Mistake.ENDED,
        program.name(),
        null,
        subject + " ended" + (code == 0 ? early : " with exit code " + code));
  }

  private Optional<Fault> hangUp() {
    return parts.stream()
        .filter(part -> part.has(part.asked) && !part.has(part.end))
        .filter(part -> traffic.hangUps().contains(part.message(part.asked).connection()))
        .findFirst()
        .map(part ->
            Fault.of(
                Mistake.NOT_FINISHED,
                part,
                "closed the controller's connection instead of returning its part of snapshot "
                    + part.snapshot));
  }

  /** Returns the oldest duty that a branch has had since before {@code limit}. */
  private Optional<Fault> overdue(long limit) {
    List<Cause> duties = new ArrayList<>();
    traffic.unreachable().forEach((branch, since) -> duties.add(new Cause(since, deaf(branch))));
    for (Part part : parts) {
      part.missingMarker()
          .ifPresent(fault -> duties.add(new Cause(part.time(part.trigger), fault)));
      if (part.has(part.asked) && !part.has(part.end) && part.openChannels().isEmpty()) {
        long since = part.time(part.markersFrom.values().stream().reduce(part.asked, Math::max));
        duties.add(
            new Cause(
                since,
                Fault.of(
                    Mistake.NOT_FINISHED,
                    part,
                    "never returned its part of snapshot %d, although all markers had arrived"
                        .formatted(part.snapshot))));
      }
    }
    return duties.stream()
        .filter(duty -> duty.since < limit)
        .min(Comparator.comparingLong(Cause::since))
        .map(this::explain);
  }

  /** A branch that accepts no connections may never have seen the message that it should answer. */
  private Fault explain(Cause duty) {
    String branch = duty.fault.program();
    return traffic.unreachable().containsKey(branch) ? deaf(branch) : duty.fault;
  }

  private static Fault deaf(String branch) {
    return new Fault(Mistake.NOT_LISTENING, branch, null, branch + " accepts no connections");
  }
}
