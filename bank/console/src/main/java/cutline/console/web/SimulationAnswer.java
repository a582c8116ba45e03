package cutline.console.web;

import cutline.console.lesson.Narration;
import cutline.console.lesson.Scenario;
import cutline.console.log.WatchedLog;
import cutline.simulation.scenario.ScenarioRun;
import cutline.trace.LogVerifier;
import cutline.trace.Verdict;
import cutline.trace.Violation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The response to {@code POST /api/simulations}. */
record SimulationAnswer(
    String log,
    String title,
    long last,
    boolean changed,
    List<String> lost,
    List<ScenarioRun.LogCaption> captions,
    List<ViolationAnswer> violations) {

  record ViolationAnswer(
      @Nullable String snapshot,
      String law,
      String sentence,
      @Nullable String from,
      @Nullable String to,
      @Nullable String message) {

    static ViolationAnswer of(@Nullable String snapshot, Violation found) {
      return new ViolationAnswer(
          snapshot,
          found.law().name(),
          found.sentence(),
          found.from(),
          found.to(),
          found.message());
    }
  }

  static SimulationAnswer of(WatchedLog log, Scenario.Run run, Origin origin) {
    boolean changed = origin.seed() != null || !origin.changes().byMessage().isEmpty();
    return new SimulationAnswer(
        log.info().id(),
        log.info().title(),
        log.last(),
        changed,
        origin.changes().lost(),
        changed && origin.lesson() != null
            ? Narration.of(run, origin.changes(), log)
            : run.captions(),
        violations(run));
  }

  private static List<ViolationAnswer> violations(Scenario.Run run) {
    LogVerifier verification = run.verification();
    List<ViolationAnswer> all = new ArrayList<>();
    for (Verdict verdict : verification.verdicts()) {
      verdict.violations().forEach(found -> all.add(ViolationAnswer.of(verdict.snapshot(), found)));
    }
    verification.ofLog().forEach(found -> all.add(ViolationAnswer.of(null, found)));
    return all;
  }
}
