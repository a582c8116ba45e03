package cutline.runtime.node;

import static cutline.runtime.node.PlayedPeer.decision;
import static cutline.runtime.node.PlayedPeer.hello;
import static cutline.runtime.node.PlayedPeer.marker;
import static cutline.runtime.node.PlayedPeer.prepare;
import static cutline.runtime.node.PlayedPeer.vote;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.core.SnapshotId;
import cutline.runtime.listener.TaggedId;
import cutline.runtime.process.SnapshotIds;
import cutline.runtime.wire.CompleteSnapshot;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A process keeps the cuts of its keyed state for the last 16 complete snapshots. */
class RestoreKeyedStateTest extends RestoreScene {

  private static final SnapshotId WITH_ENTRY = new SnapshotId("B", 1, 1);

  RestoreKeyedStateTest() {
    a.act(() -> book().put("key", "at the cut"));
    b.says(marker(3, WITH_ENTRY, 0));
    c.says(marker(4, WITH_ENTRY, 1));
    b.says(decision(4, WITH_ENTRY));
    a.act(() -> book().put("key", "later"));
  }

  private Map<String, String> book() {
    return a.access().keyedState("book", String.class);
  }

  private void useUpCuts() {
    for (int number = 1; number <= 16; number++) {
      SnapshotId id = new SnapshotId("C", 1, number);
      c.says(marker(3 + 2 * number, id, 1));
      b.says(marker(4 + number, id, 0));
      c.says(decision(4 + 2 * number, id));
    }
    a.soon();
  }

  @Test
  void aSnapshotThatHasLostItsCutCannotBeRestored() throws Exception {
    assertThat(StoredProcess.canRestore(a.store, WITH_ENTRY)).isTrue();
    useUpCuts();

    assertThat(StoredProcess.canRestore(a.store, WITH_ENTRY)).isFalse();
    for (NodeUnderTest node : List.of(a, a.restarted(NodeUnderTest.config("A", 2)))) {
      assertThat(node.access().restorable())
          .map(TaggedId::id)
          .hasSize(17)
          .contains(FIRST)
          .doesNotContain(WITH_ENTRY);
      assertThat(node.restore("back", WITH_ENTRY, TIMEOUT).orElseThrow())
          .startsWith("A no longer has its full state for snapshot B.1.1");
    }
  }

  @Test
  void failedSnapshotsUseUpNoCuts() {
    for (int number = 0; number < 40; number++) {
      a.initiate("in vain " + number, Duration.ZERO);
      a.act(() -> book().put("key", "at " + a.told.decisions.size()));
    }
    assertThat(a.told.decisions).hasSize(41);

    restore(WITH_ENTRY);
    a.act(() -> assertThat(book()).containsEntry("key", "at the cut"));
  }

  private void restore(SnapshotId id) {
    assertThat(a.restore("back", id, TIMEOUT)).isEmpty();
    b.says(vote(0, ATTEMPT, ""));
    c.says(vote(0, ATTEMPT, ""));
  }

  /** B's decisions are still in its log when the restore discards that log. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anUndecidedSnapshotOutlastsARestoreUntilItsInitiatorDecidesIt(boolean restarts) {
    SnapshotId complete = new SnapshotId("B", 1, 2);
    SnapshotId failed = new SnapshotId("B", 1, 3);
    b.says(marker(5, complete, 0), marker(6, failed, 0));
    c.says(marker(5, complete, 1), marker(6, failed, 1));
    restore(WITH_ENTRY);
    NodeUnderTest node = restarts ? a.restarted(NodeUnderTest.config("A", 2)) : a;
    assertThat(node.access().restorable()).map(TaggedId::id).containsExactly(FIRST, WITH_ENTRY);

    b = PlayedPeer.accepts(node.step().soon(), "B");
    CompleteSnapshot result =
        CompleteSnapshot.newBuilder().setSnapshot(SnapshotIds.encode(complete)).setTag(7).build();
    b.says(hello(b.greeting().setEpoch(1).setEpochAttempt(ATTEMPT).addComplete(result)));

    assertThat(node.access().restorable()).hasSize(3).contains(new TaggedId(7, complete));
    assertThat(node.restore("failed", failed, TIMEOUT).orElseThrow()).contains("is not complete");
    assertThat(node.restore("safety", complete, TIMEOUT)).isEmpty();
  }

  @Test
  void aCutIsKeptWhileItsRestoreIsUndecided() {
    a.restore("back", WITH_ENTRY, TIMEOUT);
    useUpCuts();
    b.says(vote(0, ATTEMPT, ""));
    c.says(vote(0, ATTEMPT, ""));

    a.act(() -> assertThat(book()).containsEntry("key", "at the cut"));
    assertThat(a.told.failures).isEmpty();
  }

  @Test
  void aMemberThatRestartsAfterItsVoteStillHasTheCut() {
    b.says(prepare(0, OF_B, 1, WITH_ENTRY));
    useUpCuts();
    NodeUnderTest later = a.restarted(NodeUnderTest.config("A", 2));
    b = PlayedPeer.accepts(later, "B");
    b.says(helloOf(b, 1, OF_B));

    assertThat(later.told.restored).containsExactly(WITH_ENTRY);
    later.act(() ->
        assertThat(later.access().keyedState("book", String.class))
            .containsEntry("key", "at the cut"));
  }

  @Test
  void aMarkerFromAnEarlierEpochReplacesNoCut() {
    SnapshotId undecided = new SnapshotId("B", 1, 2);
    b.says(marker(5, undecided, 0));
    a.restore("back", WITH_ENTRY, TIMEOUT);
    b.says(vote(0, ATTEMPT, ""));
    c.says(vote(0, ATTEMPT, ""));
    b = PlayedPeer.accepts(a.step().soon(), "B");
    b.says(helloOf(b, 1, ATTEMPT));
    a.act(() -> book().put("key", "after the restore"));

    b.says(marker(1, undecided, 0));

    assertThat(a.soon().access().openSnapshots()).isEmpty();
    assertThat(b.acknowledgements()).containsExactly(1L);
  }

  @Test
  void failedSnapshotsLeaveFewCuts() {
    a.act(() -> a.access().keyedState("book", String.class).put("key", "value"));
    a.initiate("undecided", TIMEOUT);
    for (int number = 1; number <= 40; number++) {
      a.initiate("failed " + number, Duration.ZERO);
    }
    assertThat(a.store.count("cut ")).isBetween(2, 18);
  }
}
