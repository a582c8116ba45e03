package cutline.runtime.keyed;

import com.google.protobuf.UnsafeByteOperations;
import cutline.runtime.wire.KeyedPiece;
import org.jspecify.annotations.Nullable;

/** Collects the entries of one {@link KeyedPiece}. */
final class PieceWriter {

  /** Limits the time that the process spends on one piece. */
  private static final int MAX_KEYS = 1_000;

  private final EntryWriter entries = new EntryWriter();
  private int keys;
  private @Nullable Cell last;

  /**
   * Adds an entry, or returns {@code false} if the piece is full. The first entry always fits. A
   * cell without a value skips a key that didn't exist at the cut.
   */
  boolean add(Cell cell) {
    if (keys == MAX_KEYS || (cell.hasValue() && !entries.add(cell))) {
      return false;
    }
    keys++;
    last = cell;
    return true;
  }

  KeyedPiece.Builder finish(boolean isLast) {
    return KeyedPiece.newBuilder()
        .setEntries(UnsafeByteOperations.unsafeWrap(entries.take()))
        .setContinuesAfter(isLast || last == null ? "" : last.key());
  }
}
