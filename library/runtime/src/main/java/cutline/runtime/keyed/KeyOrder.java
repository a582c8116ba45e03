package cutline.runtime.keyed;

import static java.nio.charset.StandardCharsets.UTF_8;

import cutline.runtime.Progress;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Cells in the order of their keys. A tree would need a node and a string for each, so this one
 * holds sorted blocks of cells instead.
 */
final class KeyOrder {

  private static final int MAX_BLOCK = 64;

  /** Only the first block can be empty. */
  private static final class Block {
    /** Above all keys of earlier blocks, and not above any of this one. */
    final String start;

    Cell[] cells;
    @Nullable Block next;

    Block(String start, Cell[] cells) {
      this.start = start;
      this.cells = cells;
    }
  }

  private final NavigableMap<String, Block> blocks = new TreeMap<>();

  /** A scan or a change asks for the same block several times, which saves a search of the tree. */
  private Block recent = new Block("", new Cell[0]);

  KeyOrder(Cell[] cells, Progress progress) {
    blocks.put("", recent);
    Cell[] sorted = sorted(cells, progress);
    for (int first = 0; first < sorted.length; first += MAX_BLOCK) {
      Cell[] block = Arrays.copyOfRange(sorted, first, Math.min(first + MAX_BLOCK, sorted.length));
      if (first == 0) {
        recent.cells = block;
      } else {
        recent = addAfter(recent, block);
      }
      progress.advance();
    }
  }

  private static Cell[] sorted(Cell[] cells, Progress progress) {
    long[] order = new long[cells.length];
    Arrays.setAll(order, index -> index);
    sort(cells, order, 0, order.length, 0, progress);
    Cell[] sorted = new Cell[cells.length];
    Arrays.setAll(sorted, place -> cells[(int) order[place]]);
    return sorted;
  }

  /**
   * Sorts the indexes of cells whose keys agree in their first {@code depth} bytes. It puts the
   * next four bytes in front of each index, and sorts those numbers, because looking at two cells
   * for each comparison would miss the processor's cache.
   */
  private static void sort(
      Cell[] cells, long[] order, int from, int to, int depth, Progress progress) {
    for (int i = from; i < to; i++) {
      order[i] = (long) cells[(int) order[i]].keyDigit(depth) << Integer.SIZE | (int) order[i];
      progress.advance();
    }
    Arrays.sort(order, from, to);
    for (int first = from, end = from; first < to; first = end) {
      while (end < to && order[end] >> Integer.SIZE == order[first] >> Integer.SIZE) {
        end++;
      }
      if (end - first > 1) {
        // If these bytes have told no keys apart, skip all the others that they share, too.
        boolean isAll = end - first == to - from;
        int next = isAll ? commonPrefix(cells, order, from, to) : depth + Integer.BYTES;
        sort(cells, order, first, end, next, progress);
      }
    }
  }

  private static int commonPrefix(Cell[] cells, long[] order, int from, int to) {
    int length = Integer.MAX_VALUE;
    for (int i = from + 1; i < to; i++) {
      length = Math.min(length, cells[(int) order[from]].commonPrefix(cells[(int) order[i]]));
    }
    return length;
  }

  private Block addAfter(Block before, Cell[] cells) {
    Block added = new Block(cells[0].key(), cells);
    added.next = before.next;
    before.next = added;
    blocks.put(added.start, added);
    return added;
  }

  /** Adds a key's cell, or replaces the one that it has. */
  void put(String key, Cell cell) {
    Block block = block(key);
    Cell[] old = block.cells;
    int place = search(old, key.getBytes(UTF_8));
    if (place >= 0) {
      old[place] = cell;
      return;
    }
    Cell[] cells = Arrays.copyOf(old, old.length + 1);
    System.arraycopy(old, ~place, cells, ~place + 1, old.length - ~place);
    cells[~place] = cell;
    if (cells.length > MAX_BLOCK) {
      int half = cells.length / 2;
      addAfter(block, Arrays.copyOfRange(cells, half, cells.length));
      cells = Arrays.copyOf(cells, half);
    }
    block.cells = cells;
  }

  /** Adds cells with different keys. It sorts them first, so that each finds its block cached. */
  void putAll(List<Cell> cells, Progress progress) {
    for (Cell cell : sorted(cells.toArray(Cell[]::new), progress)) {
      put(cell.key(), cell);
      progress.advance();
    }
  }

  /** Removes a key, if it is there. A block that gets small joins the one before it. */
  void remove(String key) {
    Block block = block(key);
    Cell[] old = block.cells;
    int place = search(old, key.getBytes(UTF_8));
    if (place < 0) {
      return;
    }
    Cell[] cells = Arrays.copyOf(old, old.length - 1);
    System.arraycopy(old, place + 1, cells, place, cells.length - place);
    block.cells = cells;
    Block before = cells.length < MAX_BLOCK / 4 ? before(block) : null;
    if (before != null && before.cells.length + cells.length <= MAX_BLOCK) {
      Cell[] joined = Arrays.copyOf(before.cells, before.cells.length + cells.length);
      System.arraycopy(cells, 0, joined, before.cells.length, cells.length);
      before.cells = joined;
      before.next = block.next;
      blocks.remove(block.start);
      recent = before;
    }
  }

  /**
   * Passes on the cells from one key to just before another, or to the end. Stops, and returns
   * {@code false}, as soon as the visitor does.
   */
  boolean visit(String from, @Nullable String to, Predicate<Cell> visitor) {
    Block block = block(from);
    for (int start = below(block.cells, from); block != null; start = 0) {
      Cell[] cells = block.cells;
      int end = to == null ? cells.length : below(cells, to);
      for (int i = start; i < end; i++) {
        if (!visitor.test(cells[i])) {
          return false;
        }
      }
      block = end < cells.length ? null : block.next;
    }
    return true;
  }

  int count(String from, String to) {
    int[] count = {0};
    visit(from, to, cell -> ++count[0] > 0);
    return count[0];
  }

  /** Returns the lowest key from this one on; {@code null} if there is none. */
  @Nullable String ceiling(String key) {
    @Nullable String[] found = {null};
    visit(
        key,
        null,
        cell -> {
          found[0] = cell.key();
          return false;
        });
    return found[0];
  }

  /** Returns the highest key below this one; {@code null} if there is none. */
  @Nullable String lower(String key) {
    for (Block block = block(key); block != null; block = before(block)) {
      int count = below(block.cells, key);
      if (count > 0) {
        return block.cells[count - 1].key();
      }
    }
    return null;
  }

  private Block block(String key) {
    Block next = recent.next;
    if (key.compareTo(recent.start) < 0 || (next != null && key.compareTo(next.start) >= 0)) {
      recent = Objects.requireNonNull(blocks.floorEntry(key)).getValue();
    }
    return recent;
  }

  private @Nullable Block before(Block block) {
    var found = blocks.lowerEntry(block.start);
    return found == null ? null : found.getValue();
  }

  /** Returns how many of a block's keys are below this one. */
  private static int below(Cell[] block, String key) {
    byte[] text = key.getBytes(UTF_8);
    // A range's bound may have half a surrogate pair, which UTF-8 would turn into a '?'.
    if (!new String(text, UTF_8).equals(key)) {
      return (int) Arrays.stream(block).filter(cell -> cell.compareKey(key) < 0).count();
    }
    int place = search(block, text);
    return place < 0 ? ~place : place;
  }

  /** Is like {@link Arrays#binarySearch}, for a key in UTF-8. */
  private static int search(Cell[] block, byte[] key) {
    int low = 0;
    for (int high = block.length; low < high; ) {
      int middle = (low + high) / 2;
      int order = block[middle].compareKey(key);
      if (order == 0) {
        return middle;
      } else if (order < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return ~low;
  }
}
