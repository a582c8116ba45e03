package cutline.runtime.keyed;

import static cutline.runtime.Invariant.check;

import com.google.protobuf.ByteString;
import cutline.runtime.ReservedMaps;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import cutline.runtime.wire.KeyedEntries;
import cutline.runtime.wire.KeyedEntry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The current entries of {@link KeyedState}: a hash table in memory, and a log of numbered chunks
 * in the store. All reads come from memory, so a commit only needs to append its changes.
 *
 * <p>A chunk is a {@link KeyedEntries}, in which an entry without a value is a removal. Only the
 * oldest chunks are ever deleted, in the commit that writes their live entries again. So a removal
 * is never deleted before the older values of its key, which would otherwise reappear at the next
 * start.
 *
 * <p>An older store has a <i>row</i> for each entry, under the same prefix. A row's key has a space
 * after the name of its map. A chunk's key has none, so the versions that wrote rows refuse a store
 * with a chunk.
 */
final class ChangeLog {

  /**
   * During compaction, a commit rewrites about this many old bytes for each byte that has changed.
   * That spreads the work over many commits, and the log grows by at most a quarter of the live
   * entries before all of them have been rewritten.
   */
  private static final int REWRITE_RATIO = 4;

  private final BufferedStore store;
  private final EntryWriter writer = new EntryWriter();
  private final CellTable cells;
  private final Segments segments = new Segments();

  /** The cells that have changed since the last {@link #save}. One step may change a key often. */
  private List<Cell> unsaved = new ArrayList<>();

  /** The cells that are still in rows. */
  private List<Cell> rows = new ArrayList<>();

  private long nextNumber = 1;
  private long liveBytes;
  private long savedLiveBytes;

  ChangeLog(BufferedStore store, long seed) throws Store.StoreException {
    this.store = store;
    this.cells = new CellTable(seed);
    store.scan(
        StoreKey.KEYED.key(),
        (key, value) -> {
          String rest = StoreKey.KEYED.rest(key);
          if (rest.contains(" ")) {
            rows.add(apply(rest, value));
          } else if (!key.startsWith(StoreKey.NEEDS)) {
            load(Long.parseLong(rest), value);
          }
        });
    savedLiveBytes = liveBytes;
    segments.trim();
  }

  private void load(long number, byte[] chunk) throws MalformedException {
    if (segments.bytes() > 0 && number != nextNumber) {
      throw new MalformedException("the chunk before it is missing");
    }
    segments.addChunk(number);
    for (KeyedEntry entry : Untrusted.parse(KeyedEntries.parser(), chunk).getEntriesList()) {
      segments.add(apply(entry.getKey(), KeyedState.value(entry)));
    }
    nextNumber = number + 1;
  }

  /** Changes an entry in memory only, and returns its cell. */
  private Cell apply(String key, byte @Nullable [] value) {
    Cell cell = cells.get(key);
    if (cell == null) {
      cell = new Cell(key, value);
      if (value != null) {
        cells.add(key, cell);
      }
    } else {
      if (value == null) {
        cells.remove(key);
      }
      liveBytes -= cell.liveBytes();
      cell.setValue(value);
    }
    liveBytes += cell.liveBytes();
    return cell;
  }

  @Nullable Cell get(String key) {
    return cells.get(key);
  }

  int size() {
    return cells.size();
  }

  /** Returns the sum of {@link Cell#liveBytes}. */
  long liveBytes() {
    return liveBytes;
  }

  Cell[] cells() {
    return cells.toArray();
  }

  /** Changes an entry, or removes it if {@code value} is {@code null}, and returns its cell. */
  Cell set(String key, byte @Nullable [] value) {
    Cell cell = apply(key, value);
    if (!cell.isUnsaved()) {
      cell.setUnsaved(true);
      unsaved.add(cell);
    }
    return cell;
  }

  boolean isUnsaved(String key) {
    Cell cell = cells.get(key);
    return cell != null && cell.isUnsaved();
  }

  int unsavedCount() {
    return unsaved.size();
  }

  /** Adds the changes to the next commit, and returns whether there were any. */
  boolean save() {
    if (unsaved.isEmpty()) {
      return false;
    }
    check(rows.isEmpty(), "rows are converted before any entry changes");
    long before = segments.bytes();
    append(unsaved);
    unsaved = new ArrayList<>();
    // A removal writes few bytes, but may free many. So the freed bytes add to the budget.
    // Otherwise, a process that clears a large map and then goes idle would keep the garbage.
    long freed = Math.max(0, savedLiveBytes - liveBytes);
    savedLiveBytes = liveBytes;
    compact(REWRITE_RATIO * (segments.bytes() - before) + freed);
    return true;
  }

  /**
   * Deletes the oldest chunks while the log is more than twice as large as the live entries.
   *
   * @param budget roughly how many bytes may be rewritten
   */
  private void compact(long budget) {
    List<Cell> live = new ArrayList<>();
    long rewritten = 0;
    long limit = 2 * liveBytes + KeyedState.MAX_BYTES;
    while (rewritten <= budget && segments.bytes() + rewritten > limit) {
      for (Cell cell : segments.removeOldest(number -> store.delete(key(number)))) {
        live.add(cell);
        rewritten += cell.bytes();
      }
    }
    append(live);
  }

  private void append(List<Cell> changed) {
    for (int done = 0; done < changed.size(); ) {
      done = appendChunk(changed, done);
    }
  }

  /** Writes as many cells as fit into one chunk, and returns the index of the next one. */
  private int appendChunk(List<Cell> changed, int first) {
    segments.addChunk(nextNumber);
    int next = first;
    while (next < changed.size() && writer.add(changed.get(next))) {
      Cell written = changed.get(next++);
      written.setUnsaved(false);
      segments.add(written);
    }
    store.put(key(nextNumber++), writer.take());
    return next;
  }

  /**
   * Moves the rows into the log, in commits of a limited size. Each entry is always either in a row
   * or in the log, so after a crash, this continues.
   */
  void convertRows() throws Store.StoreException {
    for (int done = 0; done < rows.size(); ) {
      int first = done;
      done = appendChunk(rows, first);
      rows.subList(first, done).forEach(cell -> store.delete(StoreKey.KEYED.key(cell.key())));
      store.commitIfLarge();
    }
    if (!rows.isEmpty()) {
      store.commit();
    }
    rows = List.of();
  }

  /** See {@link KeyedState#replaceAll}. */
  static void replace(BufferedStore store, ByteString entries)
      throws MalformedException, Store.StoreException {
    store.deletePrefix(StoreKey.KEYED.key());
    EntryWriter writer = new EntryWriter();
    long number = 1;
    boolean hasReservedMaps = false;
    EntryReader reader = new EntryReader(entries);
    for (KeyedEntry entry = reader.next(); entry != null; entry = reader.next()) {
      String[] parts = entry.getKey().split(" ", 2);
      String key = KeyedState.key(parts[0], parts.length == 2 ? parts[1] : "");
      Cell cell = new Cell(key, KeyedState.requireFit(key, entry.getValue().toByteArray()));
      hasReservedMaps |= ReservedMaps.isReserved(key);
      while (!writer.add(cell)) {
        store.put(key(number++), writer.take());
        store.commitIfLarge();
      }
    }
    if (!writer.isEmpty()) {
      store.put(key(number), writer.take());
    }
    if (hasReservedMaps) {
      store.put(StoreKey.NEEDS_0_2_0, new byte[0]);
    }
  }

  private static String key(long number) {
    return StoreKey.KEYED.key(BufferedStore.padded(number, 19));
  }
}
