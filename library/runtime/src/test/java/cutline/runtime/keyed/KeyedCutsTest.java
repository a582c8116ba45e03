package cutline.runtime.keyed;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import cutline.core.SnapshotId;
import cutline.runtime.DueTime;
import cutline.runtime.memory.MemoryStore;
import cutline.runtime.node.FragileStore;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.store.Batch;
import cutline.runtime.wire.KeyedEntries;
import cutline.runtime.wire.KeyedEntry;
import cutline.runtime.wire.KeyedPiece;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeyedCutsTest {

  private static final SnapshotId FIRST = new SnapshotId("A", 1, 1);

  private final FragileStore store = new FragileStore();
  private final BufferedStore buffered = new BufferedStore(store);
  private final Map<SnapshotId, Cuts.Use> uses = new HashMap<>();
  private KeyedState keyed = load(buffered);
  private int cuts;

  KeyedCutsTest() throws Exception {}

  private static KeyedState load(BufferedStore store) throws Exception {
    return new KeyedState(store, new Cuts(store, 16, _ -> {}), 1);
  }

  private void set(int key, int value) {
    keyed.set("book " + key, new byte[] {(byte) value});
  }

  private void cut(int times) {
    cut(times, Cuts.Use.COMPLETE);
  }

  private void cut(int times, Cuts.Use use) {
    for (int i = 0; i < times; i++) {
      SnapshotId id = new SnapshotId("A", 1, ++cuts);
      assertThat(keyed.cut(id, false)).isTrue();
      uses.put(id, use);
      keyed.cuts().update(each -> requireNonNull(uses.get(each)));
    }
  }

  private void commit() throws Exception {
    keyed.save();
    buffered.commit();
    keyed.committed();
  }

  private void restore(SnapshotId id, boolean hadEntries) throws Exception {
    commit();
    KeyedState.beginRestore(buffered, id, hadEntries);
    buffered.commit();
    keyed.finishRestore((_, _) -> false);
  }

  private void restart() throws Exception {
    keyed = load(buffered);
    keyed.finishRestore((_, _) -> false);
    keyed.cuts().update(each -> requireNonNull(uses.get(each)));
  }

  /** Gives 1,000 entries a value of 10 KB each, in many commits. */
  private void overwriteAll(int value) throws Exception {
    byte[] large = new byte[10_000];
    Arrays.fill(large, (byte) value);
    for (int key = 0; key < 1_000; key++) {
      keyed.set("book " + key, large);
      if (key % 50 == 49) {
        commit();
      }
    }
  }

  private void assertAllAre(int value) {
    assertThat(keyed.size("book")).isEqualTo(1_000);
    IntStream.range(0, 1_000)
        .forEach(
            key -> assertThat(requireNonNull(keyed.get("book " + key))[0]).isEqualTo((byte) value));
  }

  /** A cell has only a few bits to say for which cut it has kept its old value. */
  @Test
  void anOldValueIsKeptWhenTheMarksHaveGoneRound() throws Exception {
    set(1, 1);
    cut(1);
    set(1, 2);
    cut(Cell.MAX_MARK);
    set(1, 3);
    restore(new SnapshotId("A", 1, cuts), true);
    assertThat(keyed.get("book 1")).containsExactly(2);
  }

  @Test
  void loadingReportsProgressForEachEntry() throws Exception {
    overwriteAll(1);
    BufferedStore next = new BufferedStore(store);
    load(next);
    assertThat(next.progress().advances()).isGreaterThan(1_000);
  }

  /** Version 0.1.0 stored all old values of one commit as a single value. */
  @Test
  void aChunkOfAnySizeCanBeRestored() throws Exception {
    overwriteAll(2);
    cut(1);
    commit();
    KeyedEntries.Builder old = KeyedEntries.newBuilder();
    for (int key = 0; key < 1_000; key++) {
      old.addEntriesBuilder().setKey("book " + key).setValue(ByteString.copyFrom(new byte[10_000]));
    }
    Batch batch = new Batch();
    batch.put("old " + BufferedStore.padded(1, 19) + " book 0", old.build().toByteArray());
    store.commitUnchecked(batch);

    restart();
    restore(FIRST, true);

    assertAllAre(0);
  }

  /** Every entry has changed, so one commit would need the whole state in memory twice more. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void aLargeRestoreUsesSmallCommitsAndSurvivesACrash(int commits) throws Exception {
    overwriteAll(1);
    cut(1);
    overwriteAll(2);
    set(5_000, 2);
    cut(1);
    commit();
    store.failAt(store.commits() + 2 + commits);

    assertThatThrownBy(() -> restore(FIRST, true)).hasMessage("the disk is full");
    restart();

    assertAllAre(1);
    restore(new SnapshotId("A", 1, 2), true);
    keyed.set("book 5000", null);
    assertAllAre(2);
    assertThat(store.largestCommit).isLessThan(6_000_000);
  }

  @Test
  @Tag("large")
  void aRestoreListsAllKeysThatItBringsBack() throws Exception {
    int keys = 70_000; // More than it sorts at a time.
    IntStream.range(0, keys).forEach(key -> set(key, 1));
    cut(1);
    IntStream.range(0, keys).forEach(key -> keyed.set("book " + key, null));

    restore(FIRST, true);

    List<String> listed = new ArrayList<>();
    keyed.keys().visit("", null, cell -> listed.add(cell.key()));
    assertThat(listed)
        .isEqualTo(IntStream.range(0, keys).mapToObj(key -> "book " + key).sorted().toList());
  }

  /** Memory holds the keys of only the newest cut's old values, so no cut may get too many. */
  @Test
  @Tag("large")
  @Tag("long")
  void aRestoreThroughManyShortLivedKeysSpreadsThemOverSeveralCuts() throws Exception {
    set(0, 1);
    for (int round = 0; round < 4; round++) {
      cut(1);
      for (int key = round * 40_000 + 1; key <= (round + 1) * 40_000; key++) {
        set(key + 40_000, 1);
        keyed.set("book " + key, null);
      }
      commit();
    }
    cut(1);

    restore(FIRST, true);

    assertThat(keyed.size("book")).isEqualTo(1);
    assertThat(keyed.cuts().since(FIRST.toString())).hasSizeGreaterThan(5);
    restore(new SnapshotId("A", 1, 5), true);
    assertThat(keyed.size("book")).isEqualTo(40_001);
  }

  @Test
  void onlyCompleteSnapshotsPushOutACut() throws Exception {
    set(1, 1);
    cut(1, Cuts.Use.UNDECIDED);
    cut(20, Cuts.Use.RELEASED);
    cut(20, Cuts.Use.UNDECIDED);
    cut(15);
    assertThat(keyed.cuts().has(FIRST)).isTrue();
    cut(1);
    assertThat(keyed.cuts().has(FIRST)).isFalse();
  }

  @Test
  void failedSnapshotsLeaveFewOldValues() throws Exception {
    set(0, 0);
    cut(1);
    for (int failure = 1; failure <= 200; failure++) {
      cut(1, Cuts.Use.RELEASED);
      set(0, failure);
      set(failure, failure);
      commit();
    }
    List<KeyedEntry> old = new ArrayList<>();
    buffered.scan("old ", KeyedEntries.parser(), (_, chunk) -> old.addAll(chunk.getEntriesList()));
    assertThat(old).hasSizeLessThanOrEqualTo(201 + 17);

    restore(FIRST, true);
    assertThat(keyed.size("book")).isEqualTo(1);
    assertThat(keyed.get("book 0")).containsExactly(0);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void aCrashWhileCutsAreMergedChangesNoOtherCut(int commits) throws Exception {
    overwriteAll(1);
    cut(1);
    cut(1, Cuts.Use.RELEASED);
    overwriteAll(2);
    cut(1);
    overwriteAll(3);
    cut(16, Cuts.Use.RELEASED);
    store.failAt(store.commits() + 1 + commits);

    assertThatThrownBy(this::commit).hasMessage("the disk is full");
    restart();

    restore(new SnapshotId("A", 1, 3), true);
    assertAllAre(2);
    restore(FIRST, true);
    assertAllAre(1);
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

    assertThat(keyed.cuts().has(FIRST)).isFalse();
    assertThat(read(after)).hasSize(2);
    assertThat(keyed.piece(FIRST, "")).isNull();
  }

  @Test
  void anAbandonedReadingIsDropped() throws Exception {
    String after = startReading(0);
    cut(16);
    keyed.closeIdleReadings();
    keyed.closeIdleReadings();

    assertThat(keyed.piece(FIRST, after)).isNull();
  }

  @Test
  void aPinnedCutOutlastsLaterOnes() throws Exception {
    set(1, 1);
    cut(1);
    keyed.cuts().pin(FIRST);
    set(1, 2);
    cut(20);
    restore(FIRST, true);
    assertThat(keyed.get("book 1")).containsExactly(1);

    keyed.cuts().pin(null);
    cut(1);
    assertThatThrownBy(() -> restore(FIRST, true)).hasMessageEndingWith("is no longer kept");
  }

  @Test
  void nothingIsKeptForACutWithoutEntries() throws Exception {
    assertThat(keyed.cut(FIRST, false)).isFalse();
    assertThat(keyed.cuts().isEmpty()).isTrue();
    set(1, 1);
    assertThat(keyed.save()).isTrue();
    restore(FIRST, false);
    buffered.commit();

    assertThat(keyed.contains("book 1")).isFalse();
    buffered.scan("", (key, _) -> assertThat(key).startsWith("keyed "));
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
    KeyedState.replaceAll(
        other, KeyedEntries.newBuilder().addAllEntries(read("")).build().toByteString());
    other.commit();

    KeyedState loaded = load(other);
    assertThat(loaded.get("book 1")).containsExactly(7);
    assertThat(loaded.get(largest)).hasSize(KeyedState.MAX_BYTES);
  }

  /** With a space in its name, a map could overwrite the entries of another. */
  @Test
  void invalidNamesAndKeysAreRefused() {
    for (String name : List.of("", "two words", "é", "n".repeat(65))) {
      assertThatThrownBy(() -> KeyedState.key(name, "key")).hasMessageContaining("1 to 64 ASCII");
    }
    assertThatThrownBy(() -> KeyedState.key("book", "k".repeat(513)))
        .hasMessageEndingWith("at most 512 characters");
    for (String name : List.of("n", DueTime.MAP, "n".repeat(64))) {
      assertThat(KeyedState.key(name, "k".repeat(512))).startsWith(name);
    }
  }

  /** Its old values may have been merged into another cut, so it must not seem to be intact. */
  @Test
  void aReleasedCutStaysReleasedAfterARestart() throws Exception {
    set(1, 1);
    cut(1);
    cut(20, Cuts.Use.RELEASED);
    commit();

    Cuts loaded = load(buffered).cuts();
    assertThat(uses.keySet()).filteredOn(loaded::has).containsExactly(FIRST);
    assertThat(uses.keySet()).filteredOn(loaded::wasMade).hasSize(2);
  }

  @ParameterizedTest
  @EnumSource(names = {"UNDECIDED", "COMPLETE"})
  void theCutOfASnapshotCanBeReleased(Cuts.Use use) {
    set(1, 1);
    cut(1, use);
    keyed.cuts().update(_ -> Cuts.Use.RELEASED);
    assertThat(keyed.cuts().has(FIRST)).isFalse();
  }
}
