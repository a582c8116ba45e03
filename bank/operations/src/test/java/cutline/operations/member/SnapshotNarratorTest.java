package cutline.operations.member;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.bank.domain.BranchState;
import cutline.bank.domain.Transfer;
import cutline.core.LocalSnapshot;
import cutline.core.SnapshotId;
import cutline.runtime.listener.ProcessEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotNarratorTest {

  private final List<String> lines = new ArrayList<>();
  private long now;

  private SnapshotNarrator narrator(int peers) {
    return new SnapshotNarrator(
        "B", peers, name -> name, lines::add, new NarrationLimit(lines::add, () -> now));
  }

  /** Plays a snapshot in which each channel but the initiator's holds one transfer of $5. */
  private static void play(SnapshotNarrator narrator, int number, List<String> peers) {
    SnapshotId id = new SnapshotId(peers.getFirst(), 1, number);
    var part =
        new LocalSnapshot<BranchState, Transfer>(id, "B", new BranchState(900), new TreeMap<>());
    narrator.narrate(new ProcessEvent.MarkerReceived<>(id.initiator(), "", id));
    narrator.narrate(new ProcessEvent.StateRecorded<>(id, part.state(), null));
    peers.forEach(peer -> narrator.narrate(new ProcessEvent.MarkerSent<>(peer, "", id)));
    narrator.narrate(new ProcessEvent.ChannelClosed<>(id.initiator(), id, List.of()));
    List<Transfer> held = List.of(new Transfer(5));
    for (String peer : peers.subList(1, peers.size())) {
      part.channels().put(peer, held);
      narrator.narrate(new ProcessEvent.Received<>(peer, "", held.getFirst(), List.of(id)));
      narrator.narrate(new ProcessEvent.MarkerReceived<>(peer, "", id));
      narrator.narrate(new ProcessEvent.ChannelClosed<>(peer, id, held));
    }
    narrator.narrate(new ProcessEvent.PartComplete<>(part));
  }

  @Test
  void tellsEachStep() {
    play(narrator(2), 1, List.of("A", "C"));
    assertThat(lines)
        .map(line -> line.replace("◆ Snapshot A.1.1: B ", ""))
        .containsExactly(
            "received a marker from A",
            "recorded its balance: $900",
            "sent markers to A, C",
            "recorded the channel from A: it was empty",
            "caught that $5 in flight: C sent it before its marker",
            "received a marker from C",
            "recorded the channel from C: it held $5",
            "finished its part: balance $900, and $5 in flight");
  }

  @Test
  void aMemberThatACanceledSnapshotWaitedForWasTooLate() {
    narrator(2)
        .narrate(
            new ProcessEvent.SnapshotFailed<>(
                new SnapshotId("A", 1, 1), "canceled (no report from B)"));
    assertThat(lines).singleElement().asString().contains("B was too late");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          B                                        | was too late: the snapshot had ended without it
          C, B (messages still in flight from A: 1) | was too late: the snapshot had ended without it
          BB (messages still in flight from B: 1)  | gave up: INCOMPLETE: no report from BB
          """)
  void aMemberDoesNotReportItselfMissing(String missing, String step) {
    narrator(2)
        .narrate(
            new ProcessEvent.SnapshotFailed<>(
                new SnapshotId("A", 1, 1), "INCOMPLETE: no report from " + missing));
    assertThat(lines).singleElement().asString().startsWith("◆ Snapshot A.1.1: B " + step);
  }

  @Test
  void aLargeBankGetsFewLinesButTheWholeSum() {
    play(narrator(100), 1, IntStream.range(0, 100).mapToObj(i -> "P" + i).toList());
    assertThat(lines).hasSizeLessThan(35).allMatch(line -> line.length() < 100);
    assertThat(lines.getLast()).endsWith("$495 in flight");
  }

  @Test
  void aFastBankGetsAFewWholeNarrationsPerSecond() {
    SnapshotNarrator narrator = narrator(2);
    for (int number = 1; number <= 2_000; number++, now += 1_000_000) {
      play(narrator, number, List.of("A", "C"));
    }
    assertThat(lines)
        .hasSize(2 * (5 * 8 + 1))
        .endsWith("◆ Only 5 parts of snapshots are shown per second");
  }
}
