package cutline.runtime.node;

import static cutline.runtime.node.PlayedPeer.decision;
import static cutline.runtime.node.PlayedPeer.marker;
import static cutline.runtime.node.PlayedPeer.vote;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.core.SnapshotId;
import cutline.runtime.TaggedId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Even snapshots that never complete use up the 16 cuts of keyed state that a process keeps. */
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
      c.says(marker(4 + number, new SnapshotId("C", 1, number), 1));
    }
  }

  @Test
  void aSnapshotThatHasLostItsCutCannotBeRestored() throws Exception {
    assertThat(StoredProcess.canRestore(a.store, WITH_ENTRY)).isTrue();
    useUpCuts();

    assertThat(StoredProcess.canRestore(a.store, WITH_ENTRY)).isFalse();
    for (NodeUnderTest node : List.of(a, a.restarted(NodeUnderTest.config("A", 2)))) {
      assertThat(node.access().restorable()).map(TaggedId::id).containsExactly(FIRST);
      assertThat(node.restore("back", WITH_ENTRY, TIMEOUT).orElseThrow())
          .startsWith("A no longer has its full state for snapshot B.1.1");
    }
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
}
