package cutline.runtime.keyed;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import cutline.core.SnapshotId;
import cutline.runtime.channel.BufferedStore;
import cutline.runtime.memory.MemoryStore;
import cutline.runtime.wire.KeyedEntries;
import cutline.runtime.wire.KeyedEntry;
import cutline.runtime.wire.KeyedPiece;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KeyedCutsTest {

  private static final SnapshotId FIRST = new SnapshotId("A", 1, 1);

  private final BufferedStore buffered = new BufferedStore(new MemoryStore());
  private final KeyedState keyed = new KeyedState(buffered);
  private int cuts;

  private void set(int key, int value) {
    keyed.set("book " + key, new byte[] {(byte) value});
  }

  private void cut(int times) {
    for (int i = 0; i < times; i++) {
      assertThat(keyed.cut(new SnapshotId("A", 1, ++cuts))).isTrue();
    }
  }

  /** Reads the first cut from {@code after} to its end. */
  private List<KeyedEntry> read(String after) throws Exception {
    KeyedPiece.Builder piece = requireNonNull(keyed.piece(FIRST, after));
    List<KeyedEntry> entries =
        new ArrayList<>(KeyedEntries.parseFrom(piece.getEntries()).getEntriesList());
    assertThat(entries).hasSizeBetween(1, 1_000);
    if (!piece.getContinuesAfter().isEmpty()) {
      entries.addAll(read(piece.getContinuesAfter()));
    }
    return entries;
  }

  /** Cuts 1,002 entries with the value 1, and reads the first piece, which leaves two. */
  private String startReading(int laterCuts) throws Exception {
    IntStream.rangeClosed(1_000, 2_001).forEach(key -> set(key, 1));
    cut(1 + laterCuts);
    set(2_000, 9);
    return requireNonNull(keyed.piece(FIRST, "")).getContinuesAfter();
  }

  @Test
  void changesBetweenTwoPiecesAreNotPartOfTheCut() throws Exception {
    String after = startReading(0);
    set(2_001, 2);
    set(2_001, 3);
    set(2_002, 4);

    assertThat(read(after))
        .map(entry -> entry.getKey() + "=" + entry.getValue().byteAt(0))
        .containsExactly("book 2000=1", "book 2001=1");
  }

  @Test
  void aReadingCanBeFinishedAfterItsCutWasDropped() throws Exception {
    String after = startReading(1);
    cut(15);

    assertThat(keyed.hasCut(FIRST)).isFalse();
    assertThat(read(after)).hasSize(2);
    assertThat(keyed.piece(FIRST, "")).isNull();
  }

  @Test
  void anAbandonedReadingIsDropped() throws Exception {
    String after = startReading(0);
    cut(16);

    assertThat(keyed.piece(FIRST, after)).isNull();
  }

  @Test
  void aPinnedCutOutlastsLaterOnes() throws Exception {
    set(1, 1);
    cut(1);
    keyed.pin(FIRST);
    set(1, 2);
    cut(20);
    keyed.restore(FIRST, true);
    assertThat(keyed.get("book 1")).containsExactly(1);

    keyed.pin(null);
    cut(1);
    assertThatThrownBy(() -> keyed.restore(FIRST, true)).hasMessageEndingWith("is no longer kept");
  }

  @Test
  void nothingIsKeptForACutWithoutEntries() throws Exception {
    assertThat(keyed.cut(FIRST)).isFalse();
    assertThat(keyed.wasEverCut()).isFalse();
    set(1, 1);
    assertThat(keyed.save()).isTrue();
    keyed.restore(FIRST, false);
    buffered.commit();

    assertThat(keyed.contains("book 1")).isFalse();
    buffered.scan("", (key, _) -> fail(key));
  }

  @Test
  void aChangeIsSavedOnce() throws Exception {
    set(1, 1);
    cut(1);
    set(1, 2);
    keyed.save();
    buffered.commit();

    assertThat(keyed.save()).isFalse();
    assertThat(buffered.isEmpty()).isTrue();
  }

  @Test
  void theEntriesOfACutCanStartANewProcess() throws Exception {
    String largest = KeyedState.key("~".repeat(64), "k".repeat(447));
    keyed.set(largest, new byte[KeyedState.MAX_BYTES]);
    set(1, 7);
    cut(1);
    BufferedStore other = new BufferedStore(new MemoryStore());
    new KeyedState(other).addAll(KeyedEntries.newBuilder().addAllEntries(read("")).build());
    other.commit();

    KeyedState loaded = new KeyedState(other).load();
    assertThat(loaded.get("book 1")).containsExactly(7);
    assertThat(loaded.get(largest)).hasSize(KeyedState.MAX_BYTES);
  }

  /** With a space in its name, a map could overwrite the entries of another. */
  @Test
  void invalidNamesAndKeysAreRefused() {
    for (String name : List.of("", "two words", "é", "n".repeat(65))) {
      assertThatThrownBy(() -> KeyedState.key(name, "key")).hasMessageContaining("1 to 64 ASCII");
    }
    assertThatThrownBy(() -> KeyedState.key("book", "k".repeat(508)))
        .hasMessageEndingWith("at most 507 characters");
  }
}
