package cutline.runtime.keyed;

import static cutline.runtime.Invariant.check;

import com.google.protobuf.ByteString;
import cutline.core.SnapshotId;
import cutline.runtime.Store;
import cutline.runtime.channel.BufferedStore;
import cutline.runtime.wire.KeyedEntries;
import cutline.runtime.wire.KeyedEntry;
import cutline.runtime.wire.KeyedPiece;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The encoded entries of an application's keyed state, both now and at the latest cuts. A cut is
 * the moment at which a snapshot records this process's state. Each key consists of the name of a
 * map, a space, and the key in that map.
 *
 * <p>A cut copies nothing. Instead, when an entry first changes after a cut, its old value is
 * saved. An entry's value at a cut is therefore the first old value saved after the cut, or the
 * current value if the entry hasn't changed since.
 */
public final class KeyedState {

  private static final String ENTRY = "keyed ";
  private static final String CUT = "cut ";
  private static final String OLD = "old ";

  /** How many of the latest cuts are kept. */
  private static final int KEPT = 16;

  /**
   * Limits the old values of keys that come and go. If the newest cut has this many more old values
   * than there are entries, a new cut starts, so that the oldest cut can be dropped.
   */
  private static final int MAX_SURPLUS = 100_000;

  /** Maximum size of a value, and of a piece with several entries. A piece must fit in a frame. */
  static final int MAX_BYTES = 56 * 1024;

  private static final int MAX_NAME_LENGTH = 64;
  static final int MAX_KEY_LENGTH = 512;

  private final BufferedStore store;

  /**
   * Nothing else refers to these arrays, so they can be overwritten. New arrays would lengthen the
   * garbage collector's pauses, because it would have to copy them.
   */
  private final Map<String, byte[]> entries = new HashMap<>();

  /** The same arrays in the order of their keys, so that reading a cut needs no lookups. */
  private final NavigableMap<String, byte[]> sorted = new TreeMap<>();

  private final Map<String, Integer> sizes = new HashMap<>();

  /** The numbers of the cuts that are kept, oldest first, by the id of their snapshot. */
  private final SequencedMap<String, Long> cuts = new LinkedHashMap<>();

  private long newestCut;
  private @Nullable SnapshotId pinned;

  /** The keys whose old values have already been saved for the newest cut. */
  private Set<String> saved = new HashSet<>();

  /** Old values that aren't in the store yet, by cut. Saving them together is faster. */
  private final NavigableMap<Long, KeyedEntries.Builder> unsaved = new TreeMap<>();

  /**
   * The keys whose current values aren't in the next commit yet. One step may change a key often.
   */
  private Set<String> changed = new LinkedHashSet<>();

  /** The cuts that are being read piece by piece. */
  private final Map<SnapshotId, Reading> readings = new HashMap<>();

  /**
   * @param old the values at the cut of all entries that have changed since; {@code null} for an
   *     entry that didn't exist
   * @param newestCut the number of the newest cut when the last piece was read
   */
  private record Reading(NavigableMap<String, byte @Nullable []> old, long newestCut) {}

  public KeyedState(BufferedStore store) {
    this.store = store;
  }

  /**
   * Returns the key under which an entry of a map is stored.
   *
   * @throws IllegalArgumentException if the name or the key is invalid
   */
  public static String key(String name, String key) {
    String whole = requireName(name) + " " + key;
    if (whole.length() > MAX_KEY_LENGTH
        || key.codePoints().anyMatch(c -> Character.getType(c) == Character.SURROGATE)) {
      throw new IllegalArgumentException(
          "a key of '%s' must be valid Unicode with at most %d characters"
              .formatted(name, MAX_KEY_LENGTH - name.length() - 1));
    }
    return whole;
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
    if (value.length > MAX_BYTES) {
      throw new IllegalArgumentException(
          "the entry '%s' has %d bytes, but the maximum is %d: split it into several entries"
              .formatted(key, value.length, MAX_BYTES));
    }
    return value;
  }

  boolean contains(String key) {
    return entries.containsKey(key);
  }

  byte @Nullable [] get(String key) {
    byte[] value = entries.get(key);
    return value == null ? null : value.clone();
  }

  int size(String name) {
    return sizes.getOrDefault(name, 0);
  }

  /** Returns the next higher key here or in {@code others}; {@code null} if there is none. */
  @Nullable String keyAfter(String key, NavigableSet<String> others) {
    String one = sorted.higherKey(key);
    String other = others.higher(key);
    return one == null || (other != null && other.compareTo(one) < 0) ? other : one;
  }

  /**
   * Adds the entries of a saved snapshot.
   *
   * @throws IllegalArgumentException if an entry is invalid
   */
  public void addAll(KeyedEntries added) {
    for (KeyedEntry entry : added.getEntriesList()) {
      String[] parts = entry.getKey().split(" ", 2);
      String key = key(parts[0], parts.length == 2 ? parts[1] : "");
      set(key, requireFit(key, entry.getValue().toByteArray()));
    }
    save();
  }

  /** Changes an entry. If {@code value} is {@code null}, deletes the entry. */
  void set(String key, byte @Nullable [] value) {
    byte[] old = entries.get(key);
    if (Arrays.equals(old, value)) {
      return;
    }
    keepForCuts(key, old);
    if (value == null) {
      entries.remove(key);
      sorted.remove(key);
      count(key, -1);
    } else if (old != null && old.length == value.length) {
      System.arraycopy(value, 0, old, 0, value.length);
    } else {
      put(key, value.clone());
    }
    changed.add(key);
  }

  private void keepForCuts(String key, byte @Nullable [] old) {
    if (newestCut > 0 && saved.add(key)) {
      unsaved
          .computeIfAbsent(newestCut, unused -> KeyedEntries.newBuilder())
          .addEntries(entry(key, old));
    }
    for (Reading reading : readings.values()) {
      if (!reading.old().containsKey(key)) {
        reading.old().put(key, old == null ? null : old.clone());
      }
    }
  }

  private void put(String key, byte[] value) {
    sorted.put(key, value);
    if (entries.put(key, value) == null) {
      count(key, 1);
    }
  }

  /** Accounts for a key that was added (1) or removed (-1). */
  private void count(String key, int change) {
    sizes.merge(key.substring(0, key.indexOf(' ')), change, Integer::sum);
  }

  private static KeyedEntry entry(String key, byte @Nullable [] value) {
    KeyedEntry.Builder entry = KeyedEntry.newBuilder().setKey(key);
    return (value == null ? entry : entry.setValue(ByteString.copyFrom(value))).build();
  }

  /** Makes a cut. If there are no entries, no cut is needed, and the result is {@code false}. */
  public boolean cut(SnapshotId id) {
    if (!entries.isEmpty()) {
      addCut(id.toString());
    }
    return !entries.isEmpty();
  }

  private void addCut(String id) {
    check(!cuts.containsKey(id), "a cut is never replaced");
    if (cuts.size() == KEPT) {
      if (cuts.firstEntry().getKey().equals("" + pinned)) {
        return; // There is no room for the cut, so its snapshot can't be restored.
      }
      long oldest = cuts.pollFirstEntry().getValue();
      store.delete(cutKey(CUT, oldest));
      store.deletePrefix(cutKey(OLD, oldest));
      unsaved.remove(oldest);
      readings.values().removeIf(abandoned -> abandoned.newestCut() <= oldest);
    }
    cuts.put(id, ++newestCut);
    store.put(cutKey(CUT, newestCut), id.getBytes(StandardCharsets.UTF_8));
    saved = new HashSet<>();
  }

  /** Keeps this cut while its snapshot might still be restored. {@code null} releases the cut. */
  public void pin(@Nullable SnapshotId id) {
    pinned = id;
  }

  public boolean wasEverCut() {
    return newestCut > 0;
  }

  public boolean hasCut(SnapshotId id) {
    return cuts.containsKey(id.toString());
  }

  /**
   * Returns the next few entries at a cut, starting after the given key; {@code null} if the cut is
   * no longer kept.
   */
  public KeyedPiece.@Nullable Builder piece(SnapshotId id, String after)
      throws Store.StoreException {
    Reading reading = readings.remove(id);
    Long cut = cuts.get(id.toString());
    NavigableMap<String, byte @Nullable []> old =
        reading != null ? reading.old() : cut != null ? oldValues(cut) : null;
    if (old == null) {
      return null;
    }
    PieceWriter piece = new PieceWriter();
    boolean isLast = fill(piece, after, old);
    if (!isLast) {
      readings.put(id, new Reading(old, newestCut));
    }
    return piece.finish(isLast);
  }

  /**
   * Merges the current entries with the old values, in the order of their keys. Returns whether all
   * have fit into the piece.
   */
  private boolean fill(
      PieceWriter piece, String after, NavigableMap<String, byte @Nullable []> old) {
    String from = after;
    for (Map.Entry<String, byte @Nullable []> next : old.tailMap(after, false).entrySet()) {
      if (!piece.addAll(sorted.subMap(from, false, next.getKey(), false))
          || !piece.add(next.getKey(), next.getValue())) {
        return false;
      }
      from = next.getKey();
    }
    return piece.addAll(sorted.tailMap(from, false));
  }

  private NavigableMap<String, byte @Nullable []> oldValues(long cut) throws Store.StoreException {
    NavigableMap<String, byte @Nullable []> old = new TreeMap<>();
    for (long later : cuts.values().stream().filter(each -> each >= cut).toList()) {
      readOld(
          later,
          entry -> {
            if (!old.containsKey(entry.getKey())) {
              old.put(entry.getKey(), entry.hasValue() ? entry.getValue().toByteArray() : null);
            }
          });
    }
    return old;
  }

  private void readOld(long cut, Consumer<KeyedEntry> reader) throws Store.StoreException {
    store.scan(
        cutKey(OLD, cut),
        KeyedEntries.parser(),
        (key, old) -> old.getEntriesList().forEach(reader));
    unsaved.getOrDefault(cut, KeyedEntries.newBuilder()).getEntriesList().forEach(reader);
  }

  /**
   * Restores the entries to a snapshot's cut. The restore counts as a change like any other, so
   * later cuts can still be restored.
   *
   * @param hadEntries the result of {@link #cut} for this snapshot
   */
  public void restore(SnapshotId id, boolean hadEntries) throws Store.StoreException {
    Long cut = cuts.get(id.toString());
    if (cut != null) {
      oldValues(cut).forEach(this::set);
    } else if (hadEntries) {
      throw new Store.StoreException("the keyed state of snapshot " + id + " is no longer kept");
    } else {
      while (!entries.isEmpty()) {
        set(sorted.firstKey(), null);
      }
    }
    save();
  }

  /** Returns whether an entry has changed since the last call. If so, the caller must commit. */
  public boolean save() {
    if (saved.size() > entries.size() + MAX_SURPLUS) {
      addCut("no snapshot " + newestCut);
    }
    unsaved.forEach(
        (cut, old) -> store.put(cutKey(OLD, cut) + " " + old.getEntries(0).getKey(), old.build()));
    unsaved.clear();
    if (changed.isEmpty()) {
      return false;
    }
    for (String key : changed) {
      byte[] value = get(key);
      if (value == null) {
        store.delete(ENTRY + key);
      } else {
        store.put(ENTRY + key, value);
      }
    }
    changed = LinkedHashSet.newLinkedHashSet(changed.size()); // The next step is probably similar.
    return true;
  }

  private static String cutKey(String prefix, long cut) {
    return prefix + BufferedStore.padded(cut, 19);
  }

  public KeyedState load() throws Store.StoreException {
    store.scan(ENTRY, (key, value) -> put(key.substring(ENTRY.length()), value.clone()));
    store.scan(
        CUT,
        (key, id) -> {
          newestCut = Long.parseLong(key.substring(CUT.length()));
          cuts.put(new String(id, StandardCharsets.UTF_8), newestCut);
        });
    readOld(newestCut, entry -> saved.add(entry.getKey()));
    return this;
  }
}
