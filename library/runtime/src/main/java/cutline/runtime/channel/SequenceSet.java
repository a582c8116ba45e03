package cutline.runtime.channel;

import com.google.protobuf.ByteString;
import cutline.runtime.encoding.MalformedException;
import java.util.BitSet;

/**
 * The numbers of the received entries in a channel's log: all numbers up to {@link #upTo} and, on a
 * non-FIFO channel, possibly a few higher numbers.
 */
public final class SequenceSet {

  /** How far a received number may be above {@link #upTo}. */
  public static final int SPAN = 16_384;

  /** The highest possible number of an entry. Adding {@link #SPAN} to it can't overflow. */
  public static final long MAX = Long.MAX_VALUE - 2L * SPAN;

  private long upTo;

  /** Bit {@code i} is set if the number {@code base + 1 + i} has been received. */
  private BitSet above = new BitSet(0);

  /**
   * The number before the first bit of {@link #above}. It trails {@link #upTo}, so the bits rarely
   * need shifting.
   */
  private long base;

  public SequenceSet(long upTo) {
    this.upTo = upTo;
    this.base = upTo;
  }

  public static SequenceSet of(long upTo, ByteString above) throws MalformedException {
    if (upTo < 0 || upTo > MAX) {
      throw new MalformedException(
          "a cursor with the invalid number " + Long.toUnsignedString(upTo));
    }
    if (above.size() > SPAN / Byte.SIZE) {
      throw new MalformedException("a cursor with a bit set of " + above.size() + " bytes");
    }
    SequenceSet set = new SequenceSet(upTo);
    BitSet.valueOf(above.toByteArray()).stream().forEach(bit -> set.add(upTo + 1 + bit));
    return set;
  }

  public long upTo() {
    return upTo;
  }

  /**
   * Returns the received numbers above {@link #upTo} as a bit set, whose first bit stands for
   * {@code upTo + 1}.
   */
  public ByteString above() {
    return above.isEmpty()
        ? ByteString.EMPTY
        : ByteString.copyFrom(above.get((int) (upTo - base), above.length()).toByteArray());
  }

  public long count() {
    return base + above.cardinality();
  }

  public long highest() {
    return base + above.length();
  }

  public boolean contains(long number) {
    return number <= upTo || (number <= highest() && above.get((int) (number - base - 1)));
  }

  public boolean containsAll(SequenceSet other) {
    for (long number = upTo + 1; number <= other.highest(); number++) {
      if (other.contains(number) && !contains(number)) {
        return false;
      }
    }
    return true;
  }

  public void add(long number) {
    if (number - upTo > SPAN) {
      throw new IllegalArgumentException(number + " lies too far above " + upTo);
    }
    if (number <= upTo) {
      return;
    }
    if (number == upTo + 1 && above.isEmpty()) {
      upTo = number;
      base = number;
      return;
    }
    above.set((int) (number - base - 1));
    upTo = base + above.nextClearBit((int) (upTo - base));
    if (upTo == highest() || upTo - base > SPAN) {
      above = above.get((int) (upTo - base), above.length());
      base = upTo;
    }
  }

  public void addAll(SequenceSet other) {
    if (other.upTo > upTo) {
      above =
          other.upTo >= highest()
              ? new BitSet(0)
              : above.get((int) (other.upTo - base), above.length());
      base = other.upTo;
      upTo = base + above.nextClearBit(0);
    }
    for (long number = upTo + 1; number <= other.highest(); number++) {
      if (other.contains(number)) {
        add(number);
      }
    }
  }

  @Override
  public String toString() {
    long more = count() - upTo;
    return more == 0 ? Long.toString(upTo) : upTo + " (and " + more + " above it)";
  }
}
