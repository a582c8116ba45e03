package cutline.runtime.keyed;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds a {@link Cell} by its key: a hash table with linear probing. It keeps the hashes in an
 * array of their own, so a lookup or a resize touches no other cell, each of which would miss the
 * processor's cache.
 */
final class CellTable {

  /**
   * Each capacity is this much below a power of two. G1 gives a large array whole regions, so with
   * its header, an array of exactly that size could take twice the heap.
   */
  private static final int HEADER = 8;

  private static final int MIN_CAPACITY = 16 - HEADER;
  private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;

  /** Keeps a client from choosing keys that collide. Nothing but the speed depends on it. */
  private final long seed;

  /** The hash of each slot's key; 0 if the slot is free. */
  private int[] hashes = new int[MIN_CAPACITY];

  private @Nullable Cell[] cells = new Cell[MIN_CAPACITY];
  private int size;

  // A call usually asks for the same key several times, and then adds or removes it.
  private @Nullable String lastKey;
  private int lastHash;
  private int lastSlot;

  CellTable(long seed) {
    this.seed = seed;
  }

  int size() {
    return size;
  }

  int capacity() {
    return cells.length;
  }

  @Nullable Cell get(String key) {
    return cells[slot(key)];
  }

  /** Adds a cell for a key that has none. */
  void add(String key, Cell cell) {
    int slot = slot(key);
    hashes[slot] = lastHash;
    cells[slot] = cell;
    size++;
    if (size > cells.length / 4 * 3) {
      resize(2 * cells.length + HEADER);
    }
  }

  /** Removes a key that has a cell. */
  void remove(String key) {
    int free = slot(key);
    lastKey = null;
    // Moves back each of the following cells that has had to pass the slot that is now free.
    for (int slot = wrap(free + 1); hashes[slot] != 0; slot = wrap(slot + 1)) {
      if (wrap(slot - home(hashes[slot])) >= wrap(slot - free)) {
        hashes[free] = hashes[slot];
        cells[free] = cells[slot];
        free = slot;
      }
    }
    hashes[free] = 0;
    cells[free] = null;
    size--;
    if (size < cells.length / 8 && cells.length > MIN_CAPACITY) {
      resize((cells.length - HEADER) / 2);
    }
  }

  /** Returns all cells, in an order that depends on the seed. */
  Cell[] toArray() {
    return Arrays.stream(cells).filter(Objects::nonNull).toArray(Cell[]::new);
  }

  /** Returns the key's slot, or the free one that it would get. */
  private int slot(String key) {
    if (!key.equals(lastKey)) {
      int hash = hash(key);
      int slot = home(hash);
      while (hashes[slot] != 0
          && (hashes[slot] != hash || !Objects.requireNonNull(cells[slot]).hasKey(key))) {
        slot = wrap(slot + 1);
      }
      lastKey = key;
      lastHash = hash;
      lastSlot = slot;
    }
    return lastSlot;
  }

  private void place(int hash, @Nullable Cell cell) {
    int slot = home(hash);
    while (hashes[slot] != 0) {
      slot = wrap(slot + 1);
    }
    hashes[slot] = hash;
    cells[slot] = cell;
  }

  private void resize(int capacity) {
    lastKey = null;
    int[] oldHashes = hashes;
    @Nullable Cell[] oldCells = cells;
    hashes = new int[capacity];
    cells = new Cell[capacity];
    for (int slot = 0; slot < oldHashes.length; slot++) {
      if (oldHashes[slot] != 0) {
        place(oldHashes[slot], oldCells[slot]);
      }
    }
  }

  /** Returns the slot at which the search for a hash starts. */
  private int home(int hash) {
    return (int) (((long) (hash & Integer.MAX_VALUE) * cells.length) >>> 31);
  }

  /** Takes a slot that is at most one round off. */
  private int wrap(int slot) {
    return slot < 0 ? slot + cells.length : slot < cells.length ? slot : slot - cells.length;
  }

  /** Mixes in four characters at a time, by folding a 128-bit product. The result is never 0. */
  int hash(String key) {
    long hash = mix(seed ^ key.length());
    int next = 0;
    for (; next + 4 <= key.length(); next += 4) {
      hash = mix(hash ^ (twoCharacters(key, next) << Integer.SIZE | twoCharacters(key, next + 2)));
    }
    long rest = 0;
    for (; next < key.length(); next++) {
      rest = rest << Character.SIZE | key.charAt(next);
    }
    return (int) mix(hash ^ rest) | Integer.MIN_VALUE;
  }

  private static long twoCharacters(String key, int first) {
    return (long) key.charAt(first) << Character.SIZE | key.charAt(first + 1);
  }

  private static long mix(long bits) {
    return bits * MULTIPLIER ^ Math.unsignedMultiplyHigh(bits, MULTIPLIER);
  }
}
