package cutline.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Collections;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks every {@link Law} in all states of small systems. The expected numbers of states reveal
 * any change in the algorithm's behavior. Update them only if the change is intentional.
 */
class EveryScheduleTest {
  private boolean sawMoneyInFlight;

  private static Scenario scenario(
      String names, ChannelOrder order, int messages, int snapshots, int aborts, int restarts) {
    return new Scenario(
        ScriptedMachine.complete(names, order),
        Limits.DEFAULT,
        Collections.nCopies(names.length(), messages),
        messages,
        snapshots,
        aborts,
        restarts,
        order == ChannelOrder.FIFO);
  }

  private int explore(Scenario scenario, Set<PlantedBug> bugs) {
    return EverySchedule.run(choices -> {
      Network network =
          new Network("every schedule", scenario, choices, Network.Rebuild.AT_RESTARTS, bugs).run();
      sawMoneyInFlight |=
          network.decided().values().stream()
              .anyMatch(snapshot -> snapshot.isComplete() && !snapshot.channels().isEmpty());
    });
  }

  @ParameterizedTest
  @CsvSource({
    "AB, FIFO, 1, 2, 0, 0, 1890",
    "AB, NON_FIFO, 2, 1, 0, 1, 4240",
    "AB, NON_FIFO, 2, 1, 1, 0, 3278",
    "ABC, FIFO, 0, 1, 0, 0, 249"
  })
  void everyLawHolds(
      String names,
      ChannelOrder order,
      int messages,
      int snapshots,
      int aborts,
      int restarts,
      int states) {
    assertThat(explore(scenario(names, order, messages, snapshots, aborts, restarts), Set.of()))
        .isEqualTo(states);
    assertThat(sawMoneyInFlight).isEqualTo(messages > 0);
  }

  @Tag("endurance")
  @ParameterizedTest
  @CsvSource({
    "AB, FIFO, 2, 2, 0, 0, 10292",
    "AB, FIFO, 1, 2, 0, 1, 9328",
    "AB, NON_FIFO, 1, 2, 1, 0, 26986",
    "ABC, FIFO, 2, 1, 0, 0, 70212",
    "ABC, FIFO, 0, 2, 0, 0, 26733"
  })
  void everyLawHoldsInLargerSystems(
      String names,
      ChannelOrder order,
      int messages,
      int snapshots,
      int aborts,
      int restarts,
      int states) {
    everyLawHolds(names, order, messages, snapshots, aborts, restarts, states);
  }

  @ParameterizedTest
  @EnumSource
  void everyPlantedBugIsFound(PlantedBug bug) {
    boolean needsIds =
        bug == PlantedBug.CARRIED_IDS_FORGOTTEN
            || bug == PlantedBug.MESSAGE_DELIVERED_BEFORE_STATE_RECORDED;
    Scenario scenario =
        scenario("AB", needsIds ? ChannelOrder.NON_FIFO : ChannelOrder.FIFO, 2, 1, 0, 1);

    assertThatThrownBy(() -> explore(scenario, Set.of(bug))).isInstanceOf(Law.Broken.class);
  }
}
