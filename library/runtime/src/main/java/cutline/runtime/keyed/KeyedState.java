package cutline.runtime.keyed;

import static cutline.runtime.Invariant.check;

import com.google.protobuf.ByteString;
import cutline.core.SnapshotId;
import cutline.runtime.DueTime;
import cutline.runtime.ReservedMaps;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import cutline.runtime.wire.KeyedEntries;
import cutline.runtime.wire.KeyedEntry;
import cutline.runtime.wire.KeyedPiece;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The encoded entries of an application's keyed state. Each key consists of the name of a map, a
 * space, and the key in that map. The current entries are in the {@link ChangeLog}. Their earlier
 * versions are only in the store, in {@link Cuts}.
 */
public final class KeyedState {

  /** Takes some old values out of a restore, so that they never become entries. It may commit. */
  public interface Diversion {

    /** Returns whether it has taken an old value. It may get the same one twice. */
    boolean take(String key, byte[] value);

    /** Called before the restore's last commit. */
    default void finish() {}
  }

  /** Maximum size of a value, and of a piece with several entries. A piece must fit in a frame. */
  static final int MAX_BYTES = 56 * 1024;

  /** A reserved value may have a message of any size. Its key is short enough to allow that. */
  private static final int MAX_RESERVED_BYTES = 61 * 1024;

  private static final int MAX_NAME_LENGTH = 64;

  /** The limit for a key of any map, and so of a timer. */
  private static final int MAX_KEY_LENGTH = 512;

  /** The limit for a key with the name of its map. */
  public static final int MAX_WHOLE_KEY_LENGTH = MAX_NAME_LENGTH + 1 + MAX_KEY_LENGTH;

  /** Sorting takes memory, so a restore sorts only this many of its new keys at a time. */
  private static final int MAX_UNSORTED = 65_536;

  private final BufferedStore store;

  private final ChangeLog entries;

  /**
   * The same cells in the order of their keys, so that reading a cut needs no lookups. During a
   * call, it already has the keys that the call has added, and lacks those that it has removed.
   */
  private final KeyOrder sorted;

  private final Map<String, Integer> sizes = new HashMap<>();

  private final Cuts cuts;
  private final TimerQueue timers = new TimerQueue();

  /**
   * For each cut that is being read piece by piece, the values at the cut of all entries that have
   * changed since; {@code null} for an entry that didn't exist.
   */
  private final Map<SnapshotId, NavigableMap<String, byte @Nullable []>> readings = new HashMap<>();

  /** The readings that haven't continued since the last {@link #closeIdleReadings}. */
  private final Set<SnapshotId> idleReadings = new HashSet<>();

  /**
   * Loads all entries, and writes nothing. Call {@link #finishRestore} next, and {@link
   * #convertRows} before any entry changes.
   *
   * @param seed a number that no client can guess; see {@link CellTable}
   */
  public KeyedState(BufferedStore store, Cuts cuts, long seed) throws Store.StoreException {
    this.store = store;
    this.cuts = cuts;
    this.entries = new ChangeLog(store, seed);
    this.sorted = new KeyOrder(entries.cells(), store.progress());
    String first = sorted.ceiling("");
    while (first != null) {
      first = sorted.ceiling(loadMap(first));
    }
    cuts.resume(entries);
  }

  /** Counts the entries of the map with this first key, and returns the lowest key above it. */
  private String loadMap(String first) throws Store.StoreException {
    try {
      String name = first.substring(0, first.indexOf(' '));
      String end = name + "!"; // '!' is the character after the space.
      sorted.visit(
          first,
          end,
          cell -> {
            advance();
            if (name.equals(DueTime.MAP)) {
              timers.changed(cell.key(), null, cell.value());
            }
            return true;
          });
      sizes.put(name, sorted.count(first, end));
      return end;
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new Store.StoreException("the entry '" + first + "' or one after it is corrupt", e);
    }
  }

  /** Converts a store that has a row for each entry. It commits, unless there is no row. */
  public void convertRows() throws Store.StoreException {
    entries.convertRows();
  }

  public Cuts cuts() {
    return cuts;
  }

  public TimerQueue timers() {
    return timers;
  }

  /** Returns the timer with this key; {@code null} if there is none. */
  public TimerQueue.@Nullable Timer timer(String key) {
    String entry = DueTime.MAP + " " + key;
    byte[] due = get(entry);
    return due == null ? null : new TimerQueue.Timer(DueTime.decode(due).nanos(), entry);
  }

  /**
   * Returns the key under which an entry of a map is stored.
   *
   * @throws IllegalArgumentException if the name or the key is invalid
   */
  public static String key(String name, String key) {
    return (ReservedMaps.isReserved(name) ? name : requireName(name)) + " " + requireKey(name, key);
  }

  static String requireKey(String name, String key) {
    if (key.length() > MAX_KEY_LENGTH || hasLoneSurrogate(key)) {
      throw new IllegalArgumentException(
          "a key of '%s' must be valid Unicode with at most %d characters"
              .formatted(name, MAX_KEY_LENGTH));
    }
    return key;
  }

  private static boolean hasLoneSurrogate(String text) {
    for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
      if (Character.isSurrogate(text.charAt(i)) && Character.isBmpCodePoint(text.codePointAt(i))) {
        return true;
      }
    }
    return false;
  }

  static String requireName(String name) {
    boolean isValid = !name.isEmpty() && name.length() <= MAX_NAME_LENGTH;
    for (int i = 0; i < name.length(); i++) {
      isValid &= name.charAt(i) > ' ' && name.charAt(i) <= '~';
    }
    if (!isValid) {
      throw new IllegalArgumentException(
          "the name of keyed state must have 1 to %d ASCII characters and no spaces, unlike '%s'"
              .formatted(MAX_NAME_LENGTH, name));
    }
    return name;
  }

  public static byte[] requireFit(String key, byte[] value) {
    if (value.length > (ReservedMaps.isReserved(key) ? MAX_RESERVED_BYTES : MAX_BYTES)) {
      throw new IllegalArgumentException(
          "the entry '%s' has %d bytes, but the maximum is %d: split it into several entries"
              .formatted(key, value.length, MAX_BYTES));
    }
    return value;
  }

  /** Returns whether an entry has changed in this step, so that a crash would undo that. */
  public boolean isUnsaved(String key) {
    return entries.isUnsaved(key);
  }

  public boolean contains(String key) {
    return entries.get(key) != null;
  }

  public byte @Nullable [] get(String key) {
    Cell cell = entries.get(key);
    return cell == null ? null : cell.value();
  }

  public int size(String name) {
    return sizes.getOrDefault(name, 0);
  }

  /** Returns the names of the maps that aren't empty, sorted. */
  public List<String> names() {
    return sizes.keySet().stream().filter(name -> size(name) > 0).sorted().toList();
  }

  /** Returns the first keys in a map, without its name. */
  public List<String> keys(String name, int limit) {
    List<String> keys = new ArrayList<>();
    sorted.visit(
        name + " ",
        name + "!",
        cell -> keys.add(cell.key().substring(name.length() + 1)) && keys.size() < limit);
    return keys;
  }

  KeyOrder keys() {
    return sorted;
  }

  /**
   * Adds a key to the {@link #keys}, or removes it, without changing the entry. This lets a call
   * iterate over its own changes before they are applied. If the call fails, it lists the key again
   * as it was.
   */
  void list(String key, boolean isPresent) {
    if (isPresent) {
      sorted.put(key, Objects.requireNonNullElseGet(entries.get(key), () -> new Cell(key, null)));
    } else {
      sorted.remove(key);
    }
  }

  /**
   * Replaces the entries in a store with an encoded {@link KeyedEntries}. It commits whenever the
   * batch is large, so only a few entries are in memory at a time. The caller commits the rest.
   *
   * @throws IllegalArgumentException if an entry is invalid
   */
  public static void replaceAll(BufferedStore store, ByteString entries)
      throws MalformedException, Store.StoreException {
    ChangeLog.replace(store, entries);
  }

  /** Changes an entry. If {@code value} is {@code null}, deletes the entry. */
  public void set(String key, byte @Nullable [] value) {
    change(key, value, added -> sorted.put(key, added));
  }

  /** Leaves it to {@code lister} to put the cell of a new key into {@link #sorted}. */
  private void change(String key, byte @Nullable [] value, Consumer<Cell> lister) {
    advance();
    Cell old = entries.get(key);
    if (old == null ? value == null : old.holds(value)) {
      return;
    }
    boolean isInCuts = !ReservedMaps.isScratch(key);
    if (isInCuts) {
      keepForCuts(key, old);
    }
    if (DueTime.isTimer(key)) {
      timers.changed(key, get(key), value);
    }
    Cell cell = entries.set(key, value);
    if (isInCuts) {
      cuts.markKept(key, value == null ? null : cell);
    }
    if (value == null) {
      sorted.remove(key);
      count(key, -1);
    } else if (old == null) {
      lister.accept(cell);
      count(key, 1);
    }
  }

  /** See {@link cutline.runtime.Progress#advance}. */
  void advance() {
    store.progress().advance();
  }

  private void keepForCuts(String key, @Nullable Cell old) {
    cuts.keep(key, old);
    for (NavigableMap<String, byte @Nullable []> reading : readings.values()) {
      if (!reading.containsKey(key)) {
        reading.put(key, old == null ? null : old.value());
      }
    }
  }

  /** Accounts for a key that was added (1) or removed (-1). */
  private void count(String key, int change) {
    sizes.merge(key.substring(0, key.indexOf(' ')), change, Integer::sum);
  }

  /** Makes a cut, and returns whether it has. A process without entries needs none. */
  public boolean cut(SnapshotId id, boolean evenIfEmpty) {
    boolean isNeeded = entries.size() > 0 || evenIfEmpty;
    if (isNeeded) {
      cuts.add(id);
    }
    return isNeeded;
  }

  /**
   * Returns the next few entries at a cut, starting after the given key; {@code null} if the cut is
   * no longer kept.
   */
  public KeyedPiece.@Nullable Builder piece(SnapshotId id, String after)
      throws Store.StoreException {
    idleReadings.remove(id);
    NavigableMap<String, byte @Nullable []> old = readings.remove(id);
    if (old == null) {
      if (!cuts.has(id)) {
        return null;
      }
      old = oldValues(id);
    }
    PieceWriter piece = new PieceWriter();
    boolean isLast = fill(piece, after, old);
    if (!isLast) {
      readings.put(id, old);
    }
    return piece.finish(isLast);
  }

  /** Returns whether {@link #closeIdleReadings} may have something to close. */
  public boolean hasReadings() {
    return !readings.isEmpty();
  }

  /**
   * Closes the readings that haven't continued since the last call. A reading holds old values in
   * memory, and its reader may have crashed, so call this regularly.
   */
  public void closeIdleReadings() {
    readings.keySet().removeAll(idleReadings);
    idleReadings.clear();
    idleReadings.addAll(readings.keySet());
  }

  /**
   * Merges the current entries with the old values, in the order of their keys. Returns whether all
   * have fit into the piece.
   */
  private boolean fill(
      PieceWriter piece, String after, NavigableMap<String, byte @Nullable []> old) {
    Predicate<Cell> adder = cell -> cell.isScratch() || piece.add(cell);
    String from = after;
    for (Map.Entry<String, byte @Nullable []> next : old.tailMap(after, false).entrySet()) {
      if (!sorted.visit(from + "\0", next.getKey(), adder)
          || !piece.add(new Cell(next.getKey(), next.getValue()))) {
        return false;
      }
      from = next.getKey();
    }
    return sorted.visit(from + "\0", null, adder);
  }

  private NavigableMap<String, byte @Nullable []> oldValues(SnapshotId id)
      throws Store.StoreException {
    NavigableMap<String, byte @Nullable []> old = new TreeMap<>();
    for (long cut : cuts.since(id.toString())) {
      cuts.read(
          cut,
          entry -> {
            if (!old.containsKey(entry.getKey())) {
              old.put(entry.getKey(), value(entry));
            }
          });
    }
    return old;
  }

  static byte @Nullable [] value(KeyedEntry old) {
    return old.hasValue() ? old.getValue().toByteArray() : null;
  }

  /**
   * Records in the next commit that the entries must return to a snapshot's cut. That may change
   * more entries than fit into memory twice, so {@link #finishRestore} does it in several commits.
   *
   * @param hadEntries the result of {@link #cut} for this snapshot
   */
  public static void beginRestore(BufferedStore store, SnapshotId id, boolean hadEntries)
      throws Store.StoreException {
    if (hadEntries && !Cuts.isStored(store, id)) {
      throw new Store.StoreException("the keyed state of snapshot " + id + " is no longer kept");
    }
    store.put(
        StoreKey.ROLLBACK.key(),
        (hadEntries ? id.toString() : "").getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Carries out a restore that has begun, if any. Its changes count like all others, so they leave
   * every cut intact: later snapshots can still be restored, and after a crash, it starts over.
   */
  public void finishRestore(Diversion diversion) throws Store.StoreException {
    List<String> wanted = new ArrayList<>();
    store.scan(
        StoreKey.ROLLBACK.key(), (key, id) -> wanted.add(new String(id, StandardCharsets.UTF_8)));
    if (wanted.isEmpty()) {
      return;
    }
    check(
        wanted.getFirst().isEmpty() || !cuts.since(wanted.getFirst()).isEmpty(),
        "a cut is kept until its restore has finished");
    convertRows();
    readings.clear();
    timers.forgetFailures();
    cuts.pin(null);
    while (wanted.getFirst().isEmpty() && entries.size() > 0) {
      rollBack(Objects.requireNonNull(sorted.ceiling("")), null);
    }
    for (String key = sorted.ceiling(ReservedMaps.SCRATCH);
        key != null && ReservedMaps.isScratch(key);
        key = sorted.ceiling(ReservedMaps.SCRATCH)) {
      rollBack(key, null);
    }
    for (long cut : cuts.since(wanted.getFirst()).reversed()) {
      // Entries that grow may have to wait for those that shrink, so that memory never holds more
      // than a batch beyond what it held at either cut.
      if (!undo(cut, entries.liveBytes() + store.largeBatch(), diversion)) {
        var _ = undo(cut, Long.MAX_VALUE, diversion);
      }
    }
    diversion.finish();
    store.delete(StoreKey.ROLLBACK.key());
    saveChanges();
    store.commit();
  }

  /**
   * Puts back the old values of one cut, and returns whether it has done all. While the entries
   * take {@code maxBytes} or more, it skips those that would grow.
   */
  private boolean undo(long cut, long maxBytes, Diversion diversion) throws Store.StoreException {
    boolean[] isComplete = {true};
    List<Cell> added = new ArrayList<>(); // A cut has each key once, so none of these leaves again.
    cuts.forEachChunk(
        cut,
        (chunk, old) -> {
          for (KeyedEntry entry = old.next(); entry != null; entry = old.next()) {
            advance();
            byte[] value = value(entry);
            if (value != null && diversion.take(entry.getKey(), value)) {
              continue;
            } else if (entries.liveBytes() >= maxBytes && wouldGrow(entry)) {
              isComplete[0] = false;
            } else {
              change(entry.getKey(), value, added::add);
              commitIfLarge();
            }
            if (added.size() == MAX_UNSORTED) {
              sorted.putAll(added, store.progress());
              added.clear();
            }
          }
        });
    sorted.putAll(added, store.progress());
    return isComplete[0];
  }

  private boolean wouldGrow(KeyedEntry old) {
    byte[] current = get(old.getKey());
    return old.hasValue() && (current == null || old.getValue().size() > current.length);
  }

  private void rollBack(String key, byte @Nullable [] value) throws Store.StoreException {
    change(key, value, added -> sorted.put(key, added));
    commitIfLarge();
  }

  private void commitIfLarge() throws Store.StoreException {
    if (entries.unsavedCount() > store.largeBatch() / MAX_BYTES) {
      saveWithoutDividers();
      store.commitIfLarge();
    }
  }

  /** Returns whether an entry has changed since the last call. If so, the caller must commit. */
  public boolean save() {
    cuts.limitSurplus(entries.size());
    return saveChanges();
  }

  /** Like {@link #save}, for the process's own bulk changes, which must push no snapshot out. */
  public boolean saveWithoutDividers() {
    boolean isChanged = saveChanges();
    cuts.limitSurplusInRestore(entries.size());
    return isChanged;
  }

  /**
   * Merges released cuts if there are many. Call this right after each commit, because it may
   * commit.
   */
  public void committed() throws Store.StoreException {
    cuts.mergeReleased(entries.size());
  }

  private boolean saveChanges() {
    cuts.save();
    return entries.save();
  }
}
