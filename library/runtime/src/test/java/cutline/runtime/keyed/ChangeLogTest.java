package cutline.runtime.keyed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.core.SnapshotId;
import cutline.runtime.node.FragileStore;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.store.Store.StoreException;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ChangeLogTest {

  private static final String KILOBYTE = "x".repeat(1_000);

  /** A process with keyed state, and the entries that it should have. */
  private static final class Owner {
    final FragileStore store = new FragileStore();
    BufferedStore buffered = new BufferedStore(store);
    KeyedState keyed = new KeyedState(buffered, new Cuts(buffered, 100, _ -> {}), 1);
    Map<String, String> committed = new TreeMap<>();
    Map<String, String> current = new TreeMap<>();

    Owner() throws StoreException {
      store.largeBatch = 100_000;
    }

    void writeRows(int count) throws StoreException {
      for (int key = 0; key < count; key++) {
        committed.put("book " + key, key + KILOBYTE);
        buffered.put("keyed book " + key, (key + KILOBYTE).getBytes(UTF_8));
      }
      buffered.commit();
      store.largestCommit = 0;
    }

    void start() throws StoreException {
      buffered = new BufferedStore(store);
      keyed = new KeyedState(buffered, new Cuts(buffered, 100, _ -> {}), 1);
      keyed.finishRestore((_, _) -> false);
      keyed.convertRows();
      current = new TreeMap<>(committed);
      assertIsAsExpected();
    }

    void set(String key, @Nullable String value) {
      keyed.set(key, value == null ? null : value.getBytes(UTF_8));
      current.compute(key, (_, _) -> value);
    }

    void commit() throws StoreException {
      keyed.save();
      buffered.commit();
      committed = new TreeMap<>(current);
    }

    void restore(SnapshotId id, Map<String, String> atCut) throws StoreException {
      KeyedState.beginRestore(buffered, id, true);
      current = new TreeMap<>(atCut);
      commit();
      keyed.finishRestore((_, _) -> false);
      assertIsAsExpected();
    }

    void assertIsAsExpected() {
      Map<String, String> found = new TreeMap<>();
      keyed
          .keys()
          .visit("", null, cell -> found.put(cell.key(), text(keyed.get(cell.key()))) == null);
      assertThat(found).isEqualTo(current);
      assertThat(keyed.size("book")).isEqualTo(current.size());
    }

    /** Counts 100 bytes for each of the store's keys, like a real store. */
    long logBytes() {
      long[] bytes = {0};
      store.scan("keyed ", (_, value) -> bytes[0] += 100 + value.length);
      return bytes[0];
    }

    List<String> rows() {
      List<String> rows = new ArrayList<>();
      store.scan("keyed book ", (key, _) -> rows.add(key));
      return rows;
    }
  }

  private static String text(byte @Nullable [] value) {
    return new String(requireNonNull(value), UTF_8);
  }

  /** Converts a store, and then changes, cuts and restores it. Returns whether it has crashed. */
  private static boolean run(int seed, int commits) throws StoreException {
    Random random = new Random(seed);
    Owner process = new Owner();
    process.writeRows(300);
    int fatal = process.store.commits() + commits + 1;
    process.store.failAt(fatal);
    List<Map<String, String>> cuts = new ArrayList<>();
    try {
      process.start();
      for (int step = 0; step < 40; step++) {
        for (int i = random.nextInt(60); i >= 0; i--) {
          String value = step + "é".repeat(random.nextInt(3) * 400);
          process.set("book " + random.nextInt(350), random.nextInt(3) == 0 ? null : value);
        }
        if (step % 8 == 0 && process.keyed.cut(new SnapshotId("A", 1, cuts.size() + 1), false)) {
          cuts.add(new TreeMap<>(process.current));
        }
        process.commit();
        if (step % 13 == 12) {
          int cut = random.nextInt(cuts.size());
          process.restore(new SnapshotId("A", 1, cut + 1), cuts.get(cut));
        }
      }
    } catch (StoreException crash) {
      assertThat(crash).hasMessage("the disk is full");
    }
    boolean hasCrashed = process.store.commits() >= fatal;
    process.store.failAt(0);
    process.start();
    process.commit();
    assertThat(process.rows()).isEmpty();
    process.start();
    return hasCrashed;
  }

  @Test
  @Tag("repeated")
  void theLogActsLikeAMapWhicheverCommitFails() throws StoreException {
    for (int seed = 0; seed < 2 * Integer.getInteger("cutline.repeat", 1); seed++) {
      int commits = 0;
      while (run(seed, commits)) {
        commits++;
      }
      // Each step commits once, and each restore twice. The others are in the middle of some work.
      assertThat(commits).isGreaterThan(40 + 3 * 2);
    }
  }

  @Test
  void rowsAreConvertedInSmallCommitsAndOnlyOnRequest() throws StoreException {
    Owner process = new Owner();
    process.writeRows(2_000);
    BufferedStore failedStart = new BufferedStore(process.store);
    new KeyedState(failedStart, new Cuts(failedStart, 16, _ -> {}), 1)
        .finishRestore((_, _) -> false);
    assertThat(failedStart.isEmpty()).isTrue();
    assertThat(process.rows()).hasSize(2_000);

    process.start();
    process.commit();

    assertThat(process.rows()).isEmpty();
    assertThat(process.store.largestCommit).isBetween(1L, 200_000L);
    process.start();
  }

  /** The versions that wrote rows refuse a store if a key lacks the space after a map's name. */
  @Test
  void noChunkLooksLikeARow() throws StoreException {
    Owner process = filled(100);
    List<String> keys = new ArrayList<>();
    process.store.scan("", (key, _) -> keys.add(key));
    assertThat(keys).isNotEmpty().allMatch(key -> key.matches("keyed [^ ]+"));
  }

  private static Owner filled(int count) throws StoreException {
    Owner process = new Owner();
    IntStream.range(0, count).forEach(key -> process.set("book " + key, KILOBYTE));
    process.commit();
    process.store.largestCommit = 0;
    return process;
  }

  @Test
  void oneHotKeyNeitherFillsTheLogNorCausesALargeCommit() throws StoreException {
    Owner process = filled(500);
    long live = process.logBytes();
    for (int i = 0; i < 20_000; i++) {
      process.keyed.set("book 0", ("" + i).getBytes(UTF_8));
      process.keyed.save();
      process.buffered.commit();
      if (i % 100 == 0) {
        assertThat(process.logBytes()).isLessThan(live * 9 / 4 + KeyedState.MAX_BYTES);
      }
    }
    assertThat(process.store.largestCommit).isLessThan(2 * KeyedState.MAX_BYTES);
    process.committed.put("book 0", "19999");
    process.start();
  }

  @Test
  void keysThatComeAndGoLeaveNothingInTheLogOrTheHeap() throws StoreException {
    Owner process = filled(100);
    long live = process.logBytes();
    List<WeakReference<?>> first = new ArrayList<>();
    process
        .keyed
        .keys()
        .visit(
            "",
            "book 1",
            cell ->
                first.addAll(List.of(new WeakReference<>(cell), new WeakReference<>(cell.data()))));
    for (int key = 100; key < 3_000; key++) {
      process.set("book " + key, KILOBYTE);
      process.set("book " + (key - 100), null);
      process.commit();
      assertThat(process.logBytes()).isLessThan(live * 9 / 4 + KeyedState.MAX_BYTES);
    }
    System.gc();
    assertThat(first).hasSize(2).allMatch(each -> each.get() == null);
    process.start();
  }

  @Test
  void theLogShrinksInTheCommitThatRemovesEverything() throws StoreException {
    Owner process = filled(20_000);
    List.copyOf(process.current.keySet()).forEach(key -> process.set(key, null));
    process.commit();
    assertThat(process.logBytes()).isLessThanOrEqualTo(KeyedState.MAX_BYTES);
    process.start();
  }

  @Test
  void theLogShrinksAtOnceIfLargeEntriesAreRemovedBehindColdOnes() throws StoreException {
    Owner process = filled(500);
    long live = process.logBytes();
    IntStream.range(500, 600).forEach(key -> process.set("book " + key, KILOBYTE.repeat(50)));
    process.commit();
    IntStream.range(500, 600).forEach(key -> process.set("book " + key, null));
    process.commit();
    assertThat(process.logBytes()).isLessThan(live * 9 / 4 + KeyedState.MAX_BYTES);
    process.start();
  }

  @Test
  void aLogWithAGapIsRefused() throws StoreException {
    Owner process = filled(200);
    process.buffered.delete("keyed " + BufferedStore.padded(2, 19));
    process.buffered.commit();
    assertThatThrownBy(process::start).hasMessageEndingWith("the chunk before it is missing");
  }

  @Test
  void aRestoreNeedsNoQueryForEachSmallCommit() throws StoreException {
    Owner process = filled(1);
    Map<String, String> atCut = new TreeMap<>(process.current);
    process.keyed.cut(new SnapshotId("A", 1, 1), false);
    for (int key = 0; key < 500; key++) {
      process.set("book " + key, "new");
      process.commit();
    }
    process.store.scans = 0;
    process.restore(new SnapshotId("A", 1, 1), atCut);
    assertThat(process.store.scans).isLessThan(10);
  }
}
