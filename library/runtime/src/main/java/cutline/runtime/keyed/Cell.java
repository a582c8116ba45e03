package cutline.runtime.keyed;

import org.jspecify.annotations.Nullable;

/** An entry of {@link KeyedState} in memory. Only the {@link ChangeLog} changes it. */
final class Cell {

  /**
   * Added to each entry's size in the log. Without it, a log of tiny entries could hold a great
   * many old versions before it is compacted, and {@link Segments} needs a slot for each.
   */
  private static final int OVERHEAD = 32;

  private final String key;
  private byte @Nullable [] value;
  private boolean isUnsaved;

  // Where Segments lists this cell. A reference would cost the garbage collector more than numbers.
  private int segment;
  private int slot = -1;

  Cell(String key) {
    this.key = key;
  }

  String key() {
    return key;
  }

  /**
   * Returns {@code null} once the entry is removed. If the key is put again, it gets a new cell.
   */
  byte @Nullable [] value() {
    return value;
  }

  void setValue(byte @Nullable [] value) {
    this.value = value;
  }

  boolean isUnsaved() {
    return isUnsaved;
  }

  void setUnsaved(boolean isUnsaved) {
    this.isUnsaved = isUnsaved;
  }

  int segment() {
    return segment;
  }

  /** Returns the cell's index in its segment; -1 if it is in none. */
  int slot() {
    return slot;
  }

  void moveTo(int segment, int slot) {
    this.segment = segment;
    this.slot = slot;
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
