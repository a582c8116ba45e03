package cutline.core;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InvariantsTest {
  private static final Topology TWO = ScriptedMachine.complete("AB", ChannelOrder.FIFO);
  private static final SnapshotId ID = new SnapshotId("A", 1, 1);

  private final ScriptedMachine a = new ScriptedMachine(TWO, "A");

  @Test
  void aMessageThatAMarkerHasCountedCannotBeWithdrawn() {
    a.send("B");
    a.initiate();

    assertThatThrownBy(() -> a.machine().messageWithdrawn(1))
        .hasMessageContaining("after the last marker");
  }

  @Test
  void aRecordingRefusesStepsOutOfOrder() {
    Recording recording = new Recording(ID, new int[] {1, 2, 3}, new long[] {0, 0, 5, 0});
    recording.announce(1, 0);

    assertThatThrownBy(() -> recording.record(1)).hasMessageContaining("only open channels");
    assertThatThrownBy(() -> recording.announce(1, 0)).hasMessageContaining("the first marker");
    assertThatThrownBy(() -> recording.announce(2, 4)).hasMessageContaining("its marker's count");
    recording.fail();
    assertThatThrownBy(() -> recording.record(3)).hasMessageContaining("only open channels");
    assertThatThrownBy(() -> recording.announce(3, 0)).hasMessageContaining("the first marker");
    assertThatThrownBy(recording::fail).hasMessageContaining("ends only once");
  }

  /** A has started one snapshot, and received five messages from B. */
  @ParameterizedTest
  @CsvSource({
    "-1, 6, 1, 2, counts only received messages",
    "-1, 4, 1, 2, every message on an open FIFO channel",
    " 4, 5, 1, 2, a closed channel stays",
    " 6, 5, 1, 2, a marker closes a FIFO channel",
    "-1, 5, 2, 2, one recording",
    "-1, 5, 0, 2, records each of its snapshots",
    "-1, 5, 1, 1, the floor"
  })
  void damagedStateIsFound(
      long announced, long arrived, int recordings, long decidedOfB, String claim) {
    RecordingState recording =
        new RecordingState(ID, new long[] {-1, announced}, new long[] {0, arrived}, 0, false);
    MachineState state =
        new MachineState(
            1,
            List.of(new MachineState.Counts(0, 0), new MachineState.Counts(0, 5)),
            List.of(
                new MachineState.Decisions(0, List.of()),
                new MachineState.Decisions(0, List.of(decidedOfB))),
            Collections.nCopies(recordings, recording));

    assertThatThrownBy(new SnapshotMachine<>(TWO, 0, Limits.DEFAULT, a, state)::checkInvariants)
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining(claim);
  }
}
