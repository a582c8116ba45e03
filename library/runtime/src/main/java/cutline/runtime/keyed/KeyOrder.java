package cutline.runtime.keyed;

import cutline.runtime.Progress;
import java.util.Arrays;
import java.util.Map;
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

  /** Each block, under a key that is above all earlier blocks. Only the first can be empty. */
  private final NavigableMap<String, Cell[]> blocks = new TreeMap<>();

  KeyOrder(Cell[] cells, Progress progress) {
    blocks.put("", new Cell[0]);
    long[] order = new long[cells.length];
    Arrays.setAll(order, index -> index);
    sort(cells, order, 0, order.length, 0, progress);
    for (int first = 0; first < order.length; first += MAX_BLOCK) {
      Cell[] block = new Cell[Math.min(MAX_BLOCK, order.length - first)];
      for (int i = 0; i < block.length; i++) {
        block[i] = cells[(int) order[first + i]];
      }
      blocks.put(first == 0 ? "" : block[0].key(), block);
      progress.advance();
    }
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
        sort(cells, order, first, end, depth + Integer.BYTES, progress);
      }
    }
  }

  /** Adds a key's cell, or replaces the one that it has. */
  void put(String key, Cell cell) {
    Map.Entry<String, Cell[]> found = block(key);
    Cell[] old = found.getValue();
    int place = search(old, key);
    if (place >= 0) {
      old[place] = cell;
      return;
    }
    Cell[] block = Arrays.copyOf(old, old.length + 1);
    System.arraycopy(old, ~place, block, ~place + 1, old.length - ~place);
    block[~place] = cell;
    if (block.length > MAX_BLOCK) {
      int half = block.length / 2;
      blocks.put(block[half].key(), Arrays.copyOfRange(block, half, block.length));
      block = Arrays.copyOf(block, half);
    }
    blocks.put(found.getKey(), block);
  }

  /** Removes a key, if it is there. A block that gets small joins the one before it. */
  void remove(String key) {
    Map.Entry<String, Cell[]> found = block(key);
    Cell[] old = found.getValue();
    int place = search(old, key);
    if (place < 0) {
      return;
    }
    Cell[] block = Arrays.copyOf(old, old.length - 1);
    System.arraycopy(old, place + 1, block, place, block.length - place);
    var before = block.length < MAX_BLOCK / 4 ? blocks.lowerEntry(found.getKey()) : null;
    if (before != null && before.getValue().length + block.length <= MAX_BLOCK) {
      Cell[] joined = Arrays.copyOf(before.getValue(), before.getValue().length + block.length);
      System.arraycopy(block, 0, joined, before.getValue().length, block.length);
      blocks.put(before.getKey(), joined);
      blocks.remove(found.getKey());
    } else {
      blocks.put(found.getKey(), block);
    }
  }

  /**
   * Passes on the cells from one key to just before another, or to the end. Stops, and returns
   * {@code false}, as soon as the visitor does.
   */
  boolean visit(String from, @Nullable String to, Predicate<Cell> visitor) {
    Map.Entry<String, Cell[]> block = block(from);
    for (int start = below(block.getValue(), from); block != null; start = 0) {
      Cell[] cells = block.getValue();
      int end = to == null ? cells.length : below(cells, to);
      for (int i = start; i < end; i++) {
        if (!visitor.test(cells[i])) {
          return false;
        }
      }
      block = end < cells.length ? null : blocks.higherEntry(block.getKey());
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
    for (var block = block(key); block != null; block = blocks.lowerEntry(block.getKey())) {
      int count = below(block.getValue(), key);
      if (count > 0) {
        return block.getValue()[count - 1].key();
      }
    }
    return null;
  }

  private Map.Entry<String, Cell[]> block(String key) {
    return Objects.requireNonNull(blocks.floorEntry(key));
  }

  /** Returns how many of a block's keys are below this one. */
  private static int below(Cell[] block, String key) {
    int place = search(block, key);
    return place < 0 ? ~place : place;
  }

  /** Is like {@link Arrays#binarySearch}. */
  private static int search(Cell[] block, String key) {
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
