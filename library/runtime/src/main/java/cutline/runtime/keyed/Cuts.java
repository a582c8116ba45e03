package cutline.runtime.keyed;

import static cutline.runtime.Invariant.check;

import cutline.core.SnapshotId;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import cutline.runtime.wire.KeyedEntry;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The earlier versions of {@link KeyedState}, one for each cut. A cut is the moment at which a
 * snapshot records this process's state.
 *
 * <p>A cut copies nothing. Instead, when an entry first changes after a cut, its old value is
 * stored under that cut's number. An entry's value at a cut is therefore the first old value stored
 * under this cut or a later one, or the current value if there is none.
 *
 * <p>So a cut depends on all later ones, even if their snapshots have failed. A cut that is
 * released stays until it is the oldest, or until it is merged into the cut before it.
 */
public final class Cuts {

  /** What a cut is still needed for. */
  public enum Use {
    /** Its snapshot may turn out to be complete. */
    UNDECIDED,
    /** Its snapshot can be restored. */
    COMPLETE,
    /** It belongs to no snapshot, but counts like a complete one; see {@link #MAX_SURPLUS}. */
    DIVIDER,
    /** Only earlier cuts need its old values. */
    RELEASED
  }

  /** Receives old values. It may commit, because the store isn't being scanned meanwhile. */
  interface ChunkHandler {
    void handle(String key, EntryReader old) throws Store.StoreException, MalformedException;
  }

  private record Cut(String id, Use use) {}

  /** Encoded old values of one cut. The key of the first entry makes its key in the store. */
  @SuppressWarnings("ArrayRecordComponent") // Chunks are never compared.
  private record Chunk(long cut, String firstKey, byte[] entries) {}

  private static final String NO_SNAPSHOT = "no snapshot ";
  private static final String RELEASED = "released ";

  /** Merging reads many old values, so it waits until more than this many cuts are released. */
  private static final int MAX_RELEASED = 16;

  /**
   * Every key that comes and goes leaves an old value, which stays until its cut is dropped. So
   * once the newest cut has this many more old values than there are entries, a divider is added: a
   * cut without a snapshot. It takes one of the {@link #maxComplete} places, so old cuts and their
   * values are eventually deleted even if nobody takes a snapshot.
   */
  private static final int MAX_SURPLUS = 100_000;

  private final BufferedStore store;

  /** A cut is dropped once this many later ones are complete. */
  private final int maxComplete;

  /** Receives the id of each complete snapshot whose cut is dropped early, because of dividers. */
  private final Consumer<String> expired;

  /** The cuts by number. The newest is never dropped, so that no number is used twice. */
  private final NavigableMap<Long, Cut> cuts = new TreeMap<>();

  /** The snapshot that this process has promised to restore, if any. Its cut is never dropped. */
  private @Nullable SnapshotId pinned;

  /** Counts the cuts, in a cycle. A cell with this mark has its old value in the newest one. */
  private int mark = 1;

  /** Lists the current cells, once they are loaded. */
  private Supplier<Cell[]> cells = () -> new Cell[0];

  /** The keys that have no cell to say so, because they have been removed since the newest cut. */
  private KeyDigests removed = new KeyDigests();

  /** How many old values the newest cut has. */
  private int keptCount;

  /** The full chunks that aren't in the store yet. */
  private final List<Chunk> unsaved = new ArrayList<>();

  /** The entries of the next chunk, which belongs to {@link #nextCut}. */
  private final EntryWriter next = new EntryWriter();

  private long nextCut;
  private String nextFirstKey = "";

  /** Reads which cuts exist. Until {@link #update} is called, all snapshots count as undecided. */
  public Cuts(BufferedStore store, int maxComplete, Consumer<String> expired)
      throws Store.StoreException {
    this.store = store;
    this.expired = expired;
    this.maxComplete = maxComplete;
    store.scan(
        StoreKey.CUT.key(),
        (key, value) -> {
          String label = new String(value, StandardCharsets.UTF_8);
          cuts.put(
              Long.parseLong(StoreKey.CUT.rest(key)),
              label.startsWith(RELEASED)
                  ? new Cut(label.substring(RELEASED.length()), Use.RELEASED)
                  : new Cut(label, label.startsWith(NO_SNAPSHOT) ? Use.DIVIDER : Use.UNDECIDED));
        });
  }

  /** Returns whether a store {@link #has} a snapshot's cut. */
  public static boolean isStored(BufferedStore store, SnapshotId id) throws Store.StoreException {
    return new Cuts(store, Integer.MAX_VALUE, _ -> {}).has(id);
  }

  /**
   * Loads which keys already have an old value in the newest cut. Call this before the first {@link
   * #keep}.
   */
  void resume(ChangeLog entries) throws Store.StoreException {
    cells = entries::cells;
    if (!cuts.isEmpty()) {
      read(
          cuts.lastKey(),
          old -> {
            keptCount++;
            markKept(old.getKey(), entries.get(old.getKey()));
          });
    }
  }

  private KeyDigests keysOf(long cut) throws Store.StoreException {
    KeyDigests keys = new KeyDigests();
    read(cut, entry -> keys.add(entry.getKey()));
    return keys;
  }

  void add(SnapshotId id) {
    check(!wasMade(id), "a cut is never replaced");
    add(new Cut(id.toString(), Use.UNDECIDED));
  }

  private void add(Cut cut) {
    put(cuts.isEmpty() ? 1 : cuts.lastKey() + 1, cut);
    if (++mark > Cell.MAX_MARK) {
      mark = 1;
      Arrays.stream(cells.get()).forEach(cell -> cell.setKeptFor(0));
    }
    removed = new KeyDigests();
    keptCount = 0;
  }

  private void put(long number, Cut cut) {
    cuts.put(number, cut);
    String label = cut.use() == Use.RELEASED ? RELEASED + cut.id() : cut.id();
    store.put(key(StoreKey.CUT, number), label.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns whether each further complete snapshot pushes the oldest one out. */
  public boolean isFull() {
    return count(Use.COMPLETE) + count(Use.DIVIDER) >= maxComplete;
  }

  public boolean isEmpty() {
    return cuts.isEmpty();
  }

  /** Returns whether a snapshot's cut exists, even if it has been released. */
  public boolean wasMade(SnapshotId id) {
    String wanted = id.toString();
    return cuts.values().stream().anyMatch(cut -> cut.id().equals(wanted));
  }

  /** Returns whether the entries at a snapshot's cut can be read. */
  public boolean has(SnapshotId id) {
    return !since(id.toString()).isEmpty();
  }

  /** Returns the numbers of a snapshot's cut and of all later ones; empty if its cut is gone. */
  List<Long> since(String id) {
    for (Map.Entry<Long, Cut> each : cuts.entrySet()) {
      if (each.getValue().id().equals(id) && each.getValue().use() != Use.RELEASED) {
        return List.copyOf(cuts.tailMap(each.getKey()).keySet());
      }
    }
    return List.of();
  }

  /** Keeps this cut while its snapshot might be restored. {@code null} ends that. */
  public void pin(@Nullable SnapshotId id) {
    pinned = id;
  }

  /**
   * Keeps an entry's old value, if this is its first change since the newest cut. Call this before
   * each change, and {@link #markKept} after it.
   *
   * @param old {@code null} if the entry doesn't exist
   */
  void keep(String key, @Nullable Cell old) {
    if (!cuts.isEmpty() && (old == null ? !removed.contains(key) : old.keptFor() != mark)) {
      keptCount++;
      append(cuts.lastKey(), key, old == null ? new Cell(key, null) : old);
    }
  }

  /** Remembers that the newest cut has a key's old value. A removed entry has no {@code cell}. */
  void markKept(String key, @Nullable Cell cell) {
    if (cell != null) {
      cell.setKeptFor(mark);
    } else if (!cuts.isEmpty()) {
      removed.add(key);
    }
  }

  private void append(long cut, String key, Cell old) {
    if (next.isEmpty() || cut != nextCut || !next.add(old)) {
      endChunk();
      nextCut = cut;
      nextFirstKey = key;
      next.add(old);
    }
  }

  private void endChunk() {
    if (!next.isEmpty()) {
      unsaved.add(new Chunk(nextCut, nextFirstKey, next.take()));
    }
  }

  /** Passes on the old values of one cut. */
  void read(long cut, Consumer<KeyedEntry> reader) throws Store.StoreException {
    store.scan(
        key(StoreKey.OLD_VALUES, cut), (key, chunk) -> new EntryReader(chunk).forEach(reader));
    endChunk();
    for (Chunk chunk : unsaved) {
      if (chunk.cut() == cut) {
        handle(chunk.firstKey(), chunk.entries(), (key, old) -> old.forEach(reader));
      }
    }
  }

  /**
   * Passes on the committed old values of one cut, a chunk at a time. The handler may commit, so it
   * can't run during the scan. The scan therefore keeps as many chunks in memory as fit into a
   * large batch, and the rest are read one by one.
   */
  void forEachChunk(long cut, ChunkHandler handler) throws Store.StoreException {
    List<String> keys = new ArrayList<>();
    Map<String, byte[]> chunks = new HashMap<>();
    int[] room = {store.largeBatch()};
    store.scan(
        key(StoreKey.OLD_VALUES, cut),
        (key, value) -> {
          keys.add(key);
          if (value.length <= room[0]) {
            room[0] -= value.length;
            chunks.put(key, value);
          }
        });
    for (String key : keys) {
      byte[] chunk = chunks.remove(key);
      handle(key, chunk == null ? store.get(key) : chunk, handler);
    }
  }

  private static void handle(String key, byte[] chunk, ChunkHandler handler)
      throws Store.StoreException {
    try {
      handler.handle(key, new EntryReader(chunk));
    } catch (MalformedException e) {
      throw BufferedStore.corrupt(key, e);
    }
  }

  /** Adds the new old values to the next commit. */
  void save() {
    endChunk();
    saveFullChunks();
  }

  private void saveFullChunks() {
    for (Chunk chunk : unsaved) {
      store.put(key(StoreKey.OLD_VALUES, chunk.cut()) + " " + chunk.firstKey(), chunk.entries());
    }
    unsaved.clear();
  }

  /** Adds a divider if one is due. {@code entries} is the current number of entries. */
  void limitSurplus(int entries) {
    if (keptCount > entries + MAX_SURPLUS) {
      add(new Cut(NO_SNAPSHOT + cuts.lastKey(), Use.DIVIDER));
      dropOldest();
    }
  }

  /**
   * Like {@link #limitSurplus}, during a restore, which touches every key that has existed since
   * its cut. It adds a released cut instead of a divider, because a divider could push out a
   * snapshot that a user still wants to restore.
   */
  void limitSurplusInRestore(int entries) {
    if (keptCount > entries + MAX_SURPLUS) {
      add(new Cut(NO_SNAPSHOT + cuts.lastKey(), Use.RELEASED));
    }
  }

  /** Asks what each snapshot's cut is still needed for, and drops those that nothing needs. */
  public void update(Function<SnapshotId, Use> uses) {
    for (long number : List.copyOf(cuts.keySet())) {
      Cut cut = Objects.requireNonNull(cuts.get(number));
      if (cut.use() == Use.UNDECIDED || cut.use() == Use.COMPLETE) {
        Cut now = new Cut(cut.id(), uses.apply(SnapshotId.parse(cut.id())));
        if (now.use() == Use.RELEASED) {
          put(number, now);
        } else {
          cuts.put(number, now);
        }
      }
    }
    dropOldest();
  }

  /**
   * Deletes the oldest cuts while nothing needs them, and reports snapshots that dividers have
   * pushed out.
   */
  private void dropOldest() {
    while (cuts.size() > 1 && canDrop(cuts.firstKey(), cuts.firstEntry().getValue())) {
      long oldest = cuts.firstKey();
      Cut dropped = cuts.pollFirstEntry().getValue();
      if (dropped.use() == Use.COMPLETE && count(Use.COMPLETE) < maxComplete) {
        expired.accept(dropped.id());
      }
      store.delete(key(StoreKey.CUT, oldest));
      store.deletePrefix(key(StoreKey.OLD_VALUES, oldest));
      endChunk();
      unsaved.removeIf(chunk -> chunk.cut() == oldest);
    }
  }

  private long count(Use use) {
    return cuts.values().stream().filter(cut -> cut.use() == use).count();
  }

  private boolean canDrop(long number, Cut oldest) {
    long later =
        cuts.tailMap(number, false).values().stream()
            .filter(cut -> cut.use() == Use.COMPLETE || cut.use() == Use.DIVIDER)
            .count();
    return oldest.use() == Use.RELEASED
        || (later >= maxComplete && !oldest.id().equals("" + pinned));
  }

  /**
   * During an outage, every failed snapshot leaves old values of the same keys again. So once many
   * cuts are released, this merges each into the cut before it, which needs one value per key.
   *
   * <p>It commits several times, so nothing else may be uncommitted. Each of these commits leaves
   * the values at the other cuts unchanged, so a crash does no harm.
   */
  void mergeReleased(int entries) throws Store.StoreException {
    if (count(Use.RELEASED) <= MAX_RELEASED) {
      return;
    }
    check(
        store.isEmpty() && unsaved.isEmpty() && next.isEmpty(),
        "cuts are merged between two commits");
    KeyDigests keys = new KeyDigests();
    long target = cuts.firstKey();
    for (long number : List.copyOf(cuts.subMap(target, false, cuts.lastKey(), false).keySet())) {
      boolean isReleased = Objects.requireNonNull(cuts.get(number)).use() == Use.RELEASED;
      if (isReleased && keys.size() == 0) {
        keys = keysOf(target);
      }
      if (isReleased && keys.size() <= entries + MAX_SURPLUS) {
        merge(number, target, keys);
      } else {
        if (isReleased) {
          put(number, new Cut(NO_SNAPSHOT + number, Use.DIVIDER));
        }
        target = number;
        keys = new KeyDigests();
      }
    }
    dropOldest();
    store.commit();
  }

  /**
   * Moves a released cut's old values to the earlier cut {@code target}, except for the {@code
   * keys} that it already has.
   */
  private void merge(long released, long target, KeyDigests keys) throws Store.StoreException {
    forEachChunk(
        released,
        (key, old) -> {
          for (KeyedEntry entry = old.next(); entry != null; entry = old.next()) {
            if (keys.add(entry.getKey())) {
              append(target, entry.getKey(), new Cell(entry.getKey(), KeyedState.value(entry)));
            }
            if (!unsaved.isEmpty()) { // A chunk of version 0.1.0 may be huge.
              saveFullChunks();
              store.commitIfLarge();
            }
          }
          save();
          store.delete(key);
          store.commitIfLarge();
        });
    cuts.remove(released);
    store.delete(key(StoreKey.CUT, released));
  }

  private static String key(StoreKey kind, long cut) {
    return kind.key(BufferedStore.padded(cut, 19));
  }
}
