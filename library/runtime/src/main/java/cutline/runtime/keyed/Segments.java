package cutline.runtime.keyed;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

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

    /** A cell's slot is {@code null} once it has changed again. */
    final ArrayList<@Nullable Cell> cells = new ArrayList<>();

    Segment(long firstChunk) {
      this.firstChunk = firstChunk;
    }

    void addLiveTo(List<Cell> live) {
      for (Cell cell : cells) {
        if (cell != null) {
          live.add(cell);
        }
      }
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
    if (cell.slot() >= 0) {
      segments.get(cell.segment() - oldest).cells.set(cell.slot(), null);
    }
    if (cell.value() != null) {
      cell.moveTo(oldest + segments.size() - 1, segments.getLast().cells.size());
      segments.getLast().cells.add(cell);
    }
    grow(cell.bytes());
  }

  private void grow(int more) {
    segments.getLast().bytes += more;
    bytes += more;
  }

  /** Returns the live cells, in the order of the log. */
  List<Cell> cells() {
    List<Cell> live = new ArrayList<>();
    segments.forEach(segment -> segment.addLiveTo(live));
    return live;
  }

  /**
   * Removes the oldest segment, passes on the numbers of its chunks, and returns its live cells.
   */
  List<Cell> removeOldest(LongConsumer chunks) {
    Segment removed = segments.removeFirst();
    oldest++;
    bytes -= removed.bytes;
    for (long number = removed.firstChunk; number <= removed.lastChunk; number++) {
      chunks.accept(number);
    }
    List<Cell> live = new ArrayList<>();
    removed.addLiveTo(live);
    live.forEach(cell -> cell.moveTo(0, -1));
    return live;
  }
}
