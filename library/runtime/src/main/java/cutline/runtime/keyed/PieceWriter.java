package cutline.runtime.keyed;

import com.google.protobuf.UnsafeByteOperations;
import cutline.runtime.wire.KeyedPiece;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Collects the entries of one {@link KeyedPiece}. */
final class PieceWriter {

  /** Limits the time that the process spends on one piece. */
  private static final int MAX_KEYS = 1_000;

  private final EntryWriter entries = new EntryWriter();
  private int keys;
  private String last = "";

  /**
   * Adds an entry, or returns {@code false} if the piece is full. The first entry always fits.
   *
   * @param value {@code null} to skip a key that didn't exist at the cut
   */
  boolean add(String key, byte @Nullable [] value) {
    if (keys == MAX_KEYS || (value != null && !entries.add(key, value))) {
      return false;
    }
    keys++;
    last = key;
    return true;
  }

  /** Adds entries until the piece is full. Returns whether all of them have fit. */
  boolean addAll(Map<String, Cell> cells) {
    for (Cell cell : cells.values()) {
      if (!add(cell.key(), cell.value())) {
        return false;
      }
    }
    return true;
  }

  KeyedPiece.Builder finish(boolean isLast) {
    return KeyedPiece.newBuilder()
        .setEntries(UnsafeByteOperations.unsafeWrap(entries.take()))
        .setContinuesAfter(isLast ? "" : last);
  }
}
