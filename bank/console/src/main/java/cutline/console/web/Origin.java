package cutline.console.web;

import cutline.console.lesson.Scenario;
import cutline.console.log.LogInfo;
import cutline.console.log.WatchedLog;
import cutline.simulation.scenario.MessageChanges;
import org.jspecify.annotations.Nullable;

/** How a simulated log was made, so that the simulation can be run again with changes. */
public record Origin(
    @Nullable String lesson,
    String title,
    Scenario scenario,
    @Nullable Long seed,
    MessageChanges changes) {

  /**
   * Whether a message can be dropped or delayed. A run allows only one change, because each change
   * applies to the original run.
   */
  boolean takesChanges() {
    return scenario.takesChanges() && changes.byMessage().isEmpty();
  }

  public WatchedLog watched(String id, Scenario.Run run) {
    return WatchedLog.ended(
        new LogInfo(id, LogInfo.Mode.SIMULATION, title, scenario.bug(), null),
        run.shape(),
        run.log());
  }
}
