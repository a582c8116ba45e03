package cutline.runtime.keyed;

import org.jspecify.annotations.Nullable;

/** An entry of {@link KeyedState} in memory. Only the {@link ChangeLog} changes it. */
final class Cell {

  /** Added to each entry's size in the log. It keeps {@link Segments} small if entries are tiny. */
  private static final int OVERHEAD = 32;

  final String key;

  /** The value; {@code null} once the entry is removed. If its key returns, that is a new cell. */
  byte @Nullable [] value;

  boolean isUnsaved;

  // Where Segments lists this cell. A reference would cost the garbage collector more than numbers.
  int segment;
  int slot = -1;

  Cell(String key) {
    this.key = key;
  }

  /** Returns how much of the log the entry, or its removal, counts for. */
  int bytes() {
    return OVERHEAD + key.length() + (value == null ? 0 : value.length);
  }

  /** Like {@link #bytes}, but 0 for a removed entry. */
  int liveBytes() {
    return value == null ? 0 : bytes();
  }
}
