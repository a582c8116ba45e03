package cutline.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.bank.config.ConfigurationException;
import cutline.trace.EventDetails;
import cutline.trace.Verdict;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MessageChangesTest {

  private static final String TOPOLOGY = "2\nA 10\nB 10\nA B\nB A\n";

  private static ScenarioRun run(Map<String, MessageChanges.Change> changes)
      throws ConfigurationException {
    ScenarioTopology topology = ScenarioTopology.parse("t.top", TOPOLOGY);
    Script script = Script.parse("t.events", "send A B 4\nsnapshot A\nsend B A 3\n", topology);
    return ScenarioRun.changed(
        "t",
        topology,
        script,
        Delays.parse("t.delays", "1 1 1 1"),
        null,
        new MessageChanges(changes));
  }

  @Test
  void noChangesLeaveTheRunAsItIs() throws ConfigurationException {
    ScenarioRun run = run(Map.of());
    assertThat(run.outcome()).isNull();
    assertThat(run.isConsistent()).isTrue();
  }

  @Test
  void snapshotWaitsForDelayedMoney() throws ConfigurationException {
    ScenarioRun run = run(Map.of("m1", new MessageChanges.Change.Delay(20)));
    assertThat(run.outcome()).isNull();
    assertThat(run.isConsistent()).isTrue();
    assertThat(run.log().events().getLast().at()).isGreaterThan(20_000);
  }

  /** The marker counts the lost message, so the receiver knows that a message is missing. */
  @Test
  void snapshotWithLostMoneyIsGivenUp() throws ConfigurationException {
    ScenarioRun run = run(Map.of("m1", new MessageChanges.Change.Drop()));
    assertThat(run.outcome()).contains("the snapshot is abandoned");
    assertThat(run.verification().verdicts())
        .extracting(Verdict::status)
        .containsExactly(Verdict.Status.ABORTED);
    assertThat(run.snapshots()).isEmpty();
    assertThat(run.log().events())
        .filteredOn(event -> event.details() instanceof EventDetails.Abort)
        .extracting("process")
        .containsExactlyInAnyOrder("A", "B");
  }

  @Test
  void snapshotWithALostMarkerNeverCompletes() throws ConfigurationException {
    ScenarioRun run = run(Map.of("m2", new MessageChanges.Change.Drop()));
    assertThat(run.outcome()).contains("snapshot 0 can never complete");
    assertThat(run.verification().verdicts())
        .extracting(Verdict::status)
        .containsExactly(Verdict.Status.INCOMPLETE);
  }
}
