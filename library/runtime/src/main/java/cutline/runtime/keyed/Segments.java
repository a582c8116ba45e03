package cutline.runtime.keyed;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * The index of a {@link ChangeLog}: how large its chunks are, and which cells still have their
 * value in them. A <i>segment</i> is a large chunk or a run of small ones, so the index doesn't
 * need an object for each small commit.
 */
final class Segments {

  private static final int MIN_BYTES = 32 * 1024;

  /** What a chunk takes in a store, apart from its entries. */
  private static final int CHUNK_OVERHEAD = 100;

  private static final class Segment {
    final long firstChunk;
    long lastChunk;
    long bytes;

    /** The cells that were written here. Some have been written again since, or removed. */
    final ArrayList<Cell> cells = new ArrayList<>();

    Segment(long firstChunk) {
      this.firstChunk = firstChunk;
    }
  }

  private final List<Segment> segments = new ArrayList<>();

  /** The number of the oldest segment. It may overflow, because only differences are used. */
  private int oldest;

  private long bytes;

  long bytes() {
    return bytes;
  }

  /** Starts the log's newest chunk. */
  void addChunk(long number) {
    if (segments.isEmpty()) {
      segments.add(new Segment(number));
    } else if (segments.getLast().bytes >= MIN_BYTES) {
      segments.getLast().cells.trimToSize();
      segments.add(new Segment(number));
    }
    segments.getLast().lastChunk = number;
    grow(CHUNK_OVERHEAD);
  }

  /** Remembers that the newest chunk has a cell's value, or its removal. */
  void add(Cell cell) {
    grow(cell.bytes());
    if (cell.hasValue()) {
      cell.moveTo(oldest + segments.size() - 1);
      segments.getLast().cells.add(cell);
    } else {
      cell.forgetKey();
    }
  }

  /** Frees the slots of the cells that have been written again since. */
  void trim() {
    for (int i = 0; i < segments.size(); i++) {
      int number = oldest + i;
      segments.get(i).cells.removeIf(cell -> cell.segment() != number);
      segments.get(i).cells.trimToSize();
    }
  }

  private void grow(int more) {
    segments.getLast().bytes += more;
    bytes += more;
  }

  /**
   * Removes the oldest segment, passes on the numbers of its chunks, and returns its live cells.
   */
  List<Cell> removeOldest(LongConsumer chunks) {
    Segment removed = segments.removeFirst();
    bytes -= removed.bytes;
    for (long number = removed.firstChunk; number <= removed.lastChunk; number++) {
      chunks.accept(number);
    }
    List<Cell> live = new ArrayList<>();
    for (Cell cell : removed.cells) {
      if (cell.segment() == oldest && cell.hasValue()) {
        cell.moveTo(oldest - 1); // The segment may list it again.
        live.add(cell);
      }
    }
    oldest++;
    return live;
  }
}
