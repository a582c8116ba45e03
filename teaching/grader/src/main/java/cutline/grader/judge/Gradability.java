package cutline.grader.judge;

import static cutline.grader.traffic.Route.CONTROLLER;
import static java.util.Objects.requireNonNullElse;

import cutline.grader.traffic.BankMessage.Kind;
import cutline.grader.traffic.Program;
import cutline.grader.traffic.Round;
import cutline.grader.traffic.Route;
import cutline.grader.traffic.Traffic;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Recognizes banks that seem to fail only because Cutline can't run them, or can't read their
 * messages.
 */
final class Gradability {

  /** This many bytes on a route are more than a name or a greeting. */
  private static final int MAX_UNKNOWN = 32;

  private Gradability() {}

  /**
   * A program that didn't start.
   *
   * @param error what happened, with the end of the program's output
   */
  record FalseStart(String program, String error, String advice) {

    /** Adds the error of a later attempt, unless it differs only in its branch or its port. */
    FalseStart then(String how, FalseStart later) {
      return withoutBranch(error).contains(withoutBranch(later.error))
          ? this
          : new FalseStart(program, "%s; %s, %s".formatted(error, how, later.error), later.advice);
    }

    private static String withoutBranch(String error) {
      return error.replaceAll("branch\\d|\\d{4,}", "") + ";";
    }

    String reason() {
      return "%s can't be started (%s); %s".formatted(program, error, advice);
    }
  }

  /**
   * Returns why the bank can't be graded, given the {@code faults} that it seems to have. {@code
   * isUnderstood} is {@link RoundResult#isUnderstood}.
   */
  static Optional<String> reason(
      Round round, Audit audit, List<Program> programs, List<Fault> faults, boolean isUnderstood) {
    Traffic traffic = audit.snapshots.traffic;
    if (traffic.sent(Kind.INIT_BRANCH).isEmpty()) {
      return unreadable(traffic, "InitBranch", MAX_UNKNOWN, _ -> true)
          .or(() -> falseStart(programs, faults).map(FalseStart::reason));
    }
    if (faults.isEmpty()) {
      return Optional.empty();
    }
    String output =
        programs.stream()
            .filter(each -> each.name().equals(CONTROLLER))
            .map(Program::output)
            .collect(Collectors.joining());
    Optional<String> doubt = new Decoding(round, audit.snapshots, output).doubt();
    if (doubt.isPresent() && !isUnderstood) {
      return doubt.map(
          "Cutline may have misread its messages; compare %s with Cutline's bank.proto"::formatted);
    }
    if (traffic.usesPorts() && audit.exact() == 0) {
      return Optional.of(
          "its branches recognize each other by their ports, which Cutline has to change;"
              + " let them use their names");
    }
    if (round == Round.SEGMENTS) {
      // A bank that breaks here may never get to send some kinds of messages.
      return Optional.empty();
    }
    List<Mistake> mistakes = faults.stream().map(Fault::mistake).toList();
    if (traffic.sent(Kind.TRANSFER).isEmpty() && !mistakes.contains(Mistake.ENDED)) {
      return unreadable(traffic, "Transfer", MAX_UNKNOWN, Route::isChannel);
    }
    if (traffic.sent(Kind.MARKER).isEmpty() && mistakes.contains(Mistake.MARKER_MISSING)) {
      return unreadable(traffic, "Marker", MAX_UNKNOWN, Route::isChannel);
    }
    if (traffic.sent(Kind.RETURN_SNAPSHOT).isEmpty() && mistakes.contains(Mistake.NOT_FINISHED)) {
      if (traffic.sent(Kind.INIT_SNAPSHOT).size() > 1
          && programs.stream().allMatch(each -> each.lastLines().isEmpty())) {
        return Optional.of(
            "the controller continues, but Cutline sees no ReturnSnapshot; let the "
                + "branches answer on the controller's connection");
      }
      return unreadable(
          traffic, "ReturnSnapshot", MAX_UNKNOWN / 4, route -> route.to().equals(CONTROLLER));
    }
    return Optional.empty();
  }

  /**
   * A bank that stops before its first {@code InitBranch} has shown nothing that could be marked.
   */
  static Optional<FalseStart> falseStart(List<Program> programs, List<Fault> faults) {
    for (Fault fault : faults) {
      String advice =
          switch (fault.mistake()) {
            case ENDED ->
                "check that the program builds, exists and is executable, or pass its command with "
                    + (fault.program().equals(CONTROLLER) ? "--controller" : "--branch");
            case NOT_LISTENING -> "check that it listens on {port}, or try a longer --timeout";
            default -> null;
          };
      for (Program program : programs) {
        if (advice != null && program.name().equals(fault.program())) {
          String output = String.join(" ", program.lastLines());
          return Optional.of(
              new FalseStart(
                  program.name(),
                  fault.sentence() + (output.isEmpty() ? "" : ": " + output),
                  requireNonNullElse(program.defect(), advice)));
        }
      }
    }
    return Optional.empty();
  }

  private static Optional<String> unreadable(
      Traffic traffic, String message, int limit, Predicate<Route> routes) {
    return traffic.unknownBytes().entrySet().stream()
            .anyMatch(each -> routes.test(each.getKey()) && each.getValue() >= limit)
        ? Optional.of(
            "its messages aren't the Protocol Buffers of bank.proto (Cutline found no %s)"
                .formatted(message))
        : Optional.empty();
  }
}
