package cutline.console.lesson;

import cutline.simulation.scenario.Caption;

/**
 * A scenario that teaches one point about snapshots on the console's page.
 *
 * @param part {@code bugs} for a lesson with a planted bug, and otherwise {@code basics}
 * @param run the result of running the scenario unchanged
 */
public record Lesson(String id, String part, String title, Scenario scenario, Scenario.Run run) {

  public long questions() {
    return run.captions().stream().filter(each -> each.caption() instanceof Caption.Ask).count();
  }
}
