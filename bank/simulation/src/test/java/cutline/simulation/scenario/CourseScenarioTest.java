package cutline.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.trace.EventDetails;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class CourseScenarioTest {

  static List<CourseScenario> scenarios() throws Exception {
    Random random = new Random(1);
    CourseScenario[] scenarios = new CourseScenario[20];
    for (int index = 0; index < scenarios.length; index++) {
      scenarios[index] = CourseScenario.draw(random);
    }
    return List.of(scenarios);
  }

  private static ScenarioRun run(CourseScenario scenario, String mistake) throws Exception {
    ScenarioTopology topology = ScenarioTopology.parse("t.top", scenario.topology());
    Script script = Script.parse("t.events", mistake + scenario.events(), topology);
    return ScenarioRun.of("t", topology, script, Delays.read(Delays.COS418), null);
  }

  private static List<String> snapshots(ScenarioRun run) {
    return IntStream.range(0, run.snapshots().size())
        .mapToObj(number -> SnapshotFile.text(number, run.snapshots().get(number)))
        .toList();
  }

  @Test
  void sameSeedDrawsTheSameScenario() throws Exception {
    assertThat(CourseScenario.draw(new Random(1))).isEqualTo(CourseScenario.draw(new Random(1)));
  }

  @ParameterizedTest
  @MethodSource("scenarios")
  void correctSolutionPasses(CourseScenario scenario) throws Exception {
    ScenarioRun run = run(scenario, "");
    assertThat(run.isConsistent()).isTrue();
    assertThat(snapshots(run)).isEqualTo(scenario.snapshots());
  }

  /** The course's test program adds up the processes' tokens at the end. */
  @ParameterizedTest
  @MethodSource("scenarios")
  void allTokensHaveArrivedAtTheEnd(CourseScenario scenario) throws Exception {
    ScenarioRun run = run(scenario, "");
    assertThat(run.log().events())
        .filteredOn(event -> event.details() instanceof EventDetails.Receive)
        .hasSameSizeAs(
            run.log().events().stream()
                .filter(event -> event.details() instanceof EventDetails.Send)
                .toList());
  }

  @ParameterizedTest
  @MethodSource("scenarios")
  void tokensInFlightToAProcessAreFromOneSender(CourseScenario scenario) {
    for (String snapshot : scenario.snapshots()) {
      List<String> channels =
          snapshot
              .lines()
              .filter(line -> line.contains("token"))
              .map(line -> line.replaceAll(" token.*", ""))
              .distinct()
              .toList();
      assertThat(channels)
          .extracting(channel -> channel.substring(channel.indexOf(' ')))
          .doesNotHaveDuplicates();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"channels-not-recorded", "recording-not-stopped", "records-again"})
  void wrongSolutionFails(String mistake) throws Exception {
    for (CourseScenario scenario : scenarios()) {
      assertThat(snapshots(run(scenario, "#: break " + mistake + "\n")))
          .isNotEqualTo(scenario.snapshots());
    }
  }
}
