package cutline.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.simulation.bug.Bug;
import cutline.simulation.plan.ChannelMode;
import cutline.simulation.plan.Fault;
import cutline.simulation.plan.Plan;
import cutline.simulation.plan.Planner;
import cutline.trace.EventJson;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DeterminismTest {

  private static final int SEEDS = 60;

  static String trace() {
    StringBuilder trace = new StringBuilder();
    for (long seed = 1; seed <= SEEDS; seed++) {
      Plan plan = Planner.plan(seed, Fault.parse("all"), ChannelMode.of(seed));
      EventTrace events = new EventTrace(null, plan);
      trace.append(SimulatedWorld.run(plan, BugInjector.NONE, events)).append('\n');
      trace.append(EventJson.lines(events.log()));
    }
    return trace.toString();
  }

  /**
   * Runs in a second JVM, so that {@link #runsAreIdenticalInTwoJvms} can compare its output with a
   * trace from the first JVM.
   */
  public static void main(String[] args) {
    System.out.writeBytes(trace().getBytes(StandardCharsets.UTF_8));
    System.out.flush();
  }

  @Test
  @Tag("long")
  void runsAreIdenticalInTwoJvms() throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                DeterminismTest.class.getName()));
    Process other =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
    String output = new String(other.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(other.waitFor()).isZero();
    assertThat(output).isEqualTo(trace()).contains("marker-send");
  }

  @Test
  void tracingDoesNotChangeTheRun() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      Plan plan = Planner.plan(seed, Fault.parse("all"), ChannelMode.of(seed));
      assertThat(SimulatedWorld.run(plan, BugInjector.NONE, new EventTrace(null, plan)))
          .isEqualTo(SimulatedWorld.run(plan, BugInjector.NONE, null));
    }
  }

  @Test
  void resultDoesNotDependOnTheNumberOfThreads() throws Exception {
    SeedSearch search = new SeedSearch(Fault.parse("all"), null, Bug.ID_REUSED::plant);
    try (ForkJoinPool one = new ForkJoinPool(1);
        ForkJoinPool three = new ForkJoinPool(3)) {
      assertThat(three.submit(() -> search.run(1, 150, () -> {})).get())
          .isEqualTo(one.submit(() -> search.run(1, 150, () -> {})).get());
    }
  }
}
