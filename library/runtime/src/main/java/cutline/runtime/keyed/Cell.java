package cutline.runtime.keyed;

import static java.nio.charset.StandardCharsets.UTF_8;

import cutline.runtime.ReservedMaps;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * An entry of {@link KeyedState} in memory. There may be many millions, so its key and its value
 * share one array. The cell itself gives the indexes something to refer to when that array is
 * replaced.
 */
final class Cell {

  /**
   * Added to each entry's size in the log. Without it, a log of tiny entries could hold a great
   * many old versions before it is compacted, and {@link Segments} needs a slot for each.
   */
  private static final int OVERHEAD = 32;

  // The array starts with two bytes of flags and the cut's mark, and two for the length of the key
  // in UTF-8. With compact headers, one more field would make the cell half as large again.
  private static final int HAS_VALUE = 0x80;
  private static final int IS_UNSAVED = 0x40;
  static final int MAX_MARK = 0x3FFF;
  static final int KEY_START = 4;

  private static final int SHORT_KEY = 32;

  private static final byte[] FORGOTTEN = new byte[KEY_START];

  private byte[] data;

  /** The number of the segment that has the value; see {@link Segments}. */
  private int segment;

  /** {@code value} is {@code null} for a removal, or for an entry that didn't exist. */
  Cell(String key, byte @Nullable [] value) {
    byte[] text = key.getBytes(UTF_8);
    data = new byte[KEY_START + text.length + (value == null ? 0 : value.length)];
    data[2] = (byte) (text.length >> Byte.SIZE);
    data[3] = (byte) text.length;
    System.arraycopy(text, 0, data, KEY_START, text.length);
    setValue(value);
  }

  /** Returns the key and the value without copying them. Don't change or keep the array. */
  byte[] data() {
    return data;
  }

  int valueStart() {
    return KEY_START + twoBytes(2);
  }

  private int twoBytes(int offset) {
    return Byte.toUnsignedInt(data[offset]) << Byte.SIZE | Byte.toUnsignedInt(data[offset + 1]);
  }

  String key() {
    return new String(data, KEY_START, valueStart() - KEY_START, UTF_8);
  }

  /** Returns whether this entry is in one of the {@link ReservedMaps#SCRATCH} maps. */
  boolean isScratch() {
    return data[KEY_START] == ReservedMaps.SCRATCH.charAt(0) && ReservedMaps.isScratch(key());
  }

  /** For a long key, copying it is faster than comparing one character after another. */
  boolean hasKey(String other) {
    return other.length() > SHORT_KEY ? key().equals(other) : compareKey(other) == 0;
  }

  /** Is like {@code key().compareTo(other)}, but decodes the key only if it isn't ASCII. */
  int compareKey(String other) {
    int length = valueStart() - KEY_START;
    for (int i = 0; i < Math.min(length, other.length()); i++) {
      byte own = data[KEY_START + i];
      if (own != other.charAt(i)) {
        return own < 0 ? key().compareTo(other) : own - other.charAt(i);
      }
    }
    return length - other.length();
  }

  /** Is like {@link #compareKey(String)} for a key in UTF-8, and faster if the keys start alike. */
  int compareKey(byte[] other) {
    int end = valueStart();
    int at = Arrays.mismatch(data, KEY_START, end, other, 0, other.length);
    return at < 0 || at == other.length || KEY_START + at == end
        ? end - KEY_START - other.length
        : rank(data[KEY_START + at]) - rank(other[at]);
  }

  /** Returns how many bytes this key and a different one have in common at their start. */
  int commonPrefix(Cell other) {
    return Arrays.mismatch(
        data, KEY_START, valueStart(), other.data, KEY_START, other.valueStart());
  }

  /** Returns four bytes of the key, as a number that sorts as the keys' strings do. */
  int keyDigit(int offset) {
    int digit = 0;
    for (int i = KEY_START + offset; i < KEY_START + offset + Integer.BYTES; i++) {
      digit = digit << Byte.SIZE | (i < valueStart() ? rank(data[i]) : 0);
    }
    return digit ^ Integer.MIN_VALUE;
  }

  /** Returns a number from 1 to 255 by which a byte of UTF-8 sorts as strings do. */
  private static int rank(byte utf8) {
    int value = Byte.toUnsignedInt(utf8);
    // In a string, unlike in UTF-8, U+E000 to U+FFFF come after all other characters.
    return value == 0xEE || value == 0xEF ? value + 8 : value + 1;
  }

  /** Returns false once the entry is removed. If its key is put again, it gets a new cell. */
  boolean hasValue() {
    return (data[0] & HAS_VALUE) != 0;
  }

  /** Returns a copy of the value. */
  byte @Nullable [] value() {
    return hasValue() ? Arrays.copyOfRange(data, valueStart(), data.length) : null;
  }

  boolean holds(byte @Nullable [] value) {
    return value != null && Arrays.equals(data, valueStart(), data.length, value, 0, value.length);
  }

  /** Reuses the array if it can. The garbage collector would have to copy a new one. */
  void setValue(byte @Nullable [] value) {
    int length = valueStart() + (value == null ? 0 : value.length);
    if (length != data.length) {
      data = Arrays.copyOf(data, length);
    }
    if (value != null) {
      System.arraycopy(value, 0, data, valueStart(), value.length);
    }
    setFlag(HAS_VALUE, value != null);
  }

  /** Frees the key of a removed entry, because a segment may still list its cell. */
  void forgetKey() {
    data = FORGOTTEN;
  }

  boolean isUnsaved() {
    return (data[0] & IS_UNSAVED) != 0;
  }

  void setUnsaved(boolean isUnsaved) {
    setFlag(IS_UNSAVED, isUnsaved);
  }

  private void setFlag(int flag, boolean isSet) {
    data[0] = (byte) (isSet ? data[0] | flag : data[0] & ~flag);
  }

  int segment() {
    return segment;
  }

  void moveTo(int segment) {
    this.segment = segment;
  }

  /** Returns the mark of the last cut for which the old value has been kept; see {@link Cuts}. */
  int keptFor() {
    return twoBytes(0) & MAX_MARK;
  }

  void setKeptFor(int mark) {
    data[0] = (byte) ((data[0] & (HAS_VALUE | IS_UNSAVED)) | mark >> Byte.SIZE);
    data[1] = (byte) mark;
  }

  /** Returns how much of the log the entry, or its removal, counts for. */
  int bytes() {
    return OVERHEAD + data.length - KEY_START;
  }

  /** Like {@link #bytes}, but 0 for a removed entry. */
  int liveBytes() {
    return hasValue() ? bytes() : 0;
  }
}
