package cutline.simulation.explore;

import static cutline.core.ChannelOrder.FIFO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.core.ChannelOrder;
import cutline.simulation.bug.Bug;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExplorerTest {

  /**
   * The expected numbers reveal any change in the algorithm's behavior. Update them only if the
   * change is intentional.
   */
  @ParameterizedTest
  @CsvSource({
    // processes, transfers, snapshots, crashes, deadlines, order, states, complete, money
    "2, 2, 2, 0, 0, FIFO,     2833,  838,  256",
    "3, 2, 1, 0, 0, FIFO,     45658, 1932, 792",
    "3, 0, 2, 0, 0, FIFO,     12439, 1266, 0",
    "2, 2, 1, 1, 0, NON_FIFO, 21185, 5336, 2712",
    "2, 1, 2, 1, 0, FIFO,     16926, 4556, 778",
    "2, 1, 2, 0, 1, NON_FIFO, 11691, 5136, 1416",
  })
  void everyInterleavingIsCorrect(
      int processes,
      int transfers,
      int snapshots,
      int crashes,
      int deadlines,
      ChannelOrder order,
      int states,
      int completed,
      int withMoneyInFlight) {
    SmallWorld world =
        new SmallWorld(processes, transfers, snapshots, crashes, deadlines, order, null);
    assertThat(Explorer.explore(world))
        .isEqualTo(new Explorer.Found(states, completed, withMoneyInFlight));
  }

  @ParameterizedTest
  @CsvSource({
    "MARKER_OVERTAKES_MONEY, 1, 0, 0, is aborted: channel A→B is not FIFO",
    "CHANNELS_NOT_RECORDED,  1, 0, 0, records [] in flight",
    "EMIT_BEFORE_COMMIT,     0, 1, 0, [] was sent",
    "ABORT_FORGOTTEN,        1, 0, 1, a snapshot is still undecided",
  })
  void plantedBugIsFound(Bug bug, int snapshots, int crashes, int deadlines, String sentence) {
    assertThatThrownBy(
            () -> Explorer.explore(new SmallWorld(2, 1, snapshots, crashes, deadlines, FIFO, bug)))
        .isInstanceOf(Broken.class)
        .hasMessageContaining(sentence);
  }
}
