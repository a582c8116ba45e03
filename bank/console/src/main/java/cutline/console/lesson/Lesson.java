package cutline.console.lesson;

import cutline.simulation.scenario.Caption;

/**
 * {@code part} is {@code bugs} for a lesson with a planted bug, and otherwise {@code basics}.
 * {@code run} is the result of running the scenario unchanged.
 */
public record Lesson(String id, String part, String title, Scenario scenario, Scenario.Run run) {

  public long questions() {
    return run.captions().stream().filter(each -> each.caption() instanceof Caption.Ask).count();
  }
}
