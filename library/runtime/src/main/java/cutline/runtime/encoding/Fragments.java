package cutline.runtime.encoding;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Splits data that doesn't fit into one frame into numbered fragments, and joins the fragments
 * again.
 */
public final class Fragments {

  /**
   * Maximum size of a fragment, in bytes. A frame can hold more, but needs room for other fields.
   */
  private static final int SIZE = 48 * 1024;

  /** Maximum size of the joined data, in bytes. */
  public static final int MAX_TOTAL = 256 * 1024 * 1024;

  private byte[] @Nullable [] fragments = {};
  private int present;
  private long total;

  /** Starts to collect the fragments of one piece of data. */
  public Fragments() {}

  /** Returns one or more fragments of at most 48 KiB each. */
  public static List<byte[]> split(byte[] whole) {
    List<byte[]> fragments = new ArrayList<>();
    int from = 0;
    do {
      int to = Math.min(whole.length, from + SIZE);
      fragments.add(Arrays.copyOfRange(whole, from, to));
      from = to;
    } while (from < whole.length);
    return fragments;
  }

  /**
   * Adds one fragment. Adding the same fragment again has no effect.
   *
   * @return the joined data once all fragments are present, otherwise {@code null}
   * @throws MalformedException if the fragment contradicts earlier fragments or the data is too
   *     large
   */
  public byte @Nullable [] add(int fragment, int count, byte[] data) throws MalformedException {
    if (count < 1 || count > Math.ceilDiv(MAX_TOTAL, SIZE) || fragment < 0 || fragment >= count) {
      throw new MalformedException("there is no fragment " + fragment + " of " + count);
    }
    if (fragments.length == 0) {
      fragments = new byte[count][];
    }
    if (fragments.length != count) {
      throw new MalformedException(
          "a fragment says that there are "
              + count
              + " fragments, but an earlier fragment says "
              + fragments.length);
    }
    byte[] earlier = fragments[fragment];
    if (earlier == null) {
      fragments[fragment] = data;
      present++;
      total += data.length;
    } else if (!Arrays.equals(earlier, data)) {
      throw new MalformedException(
          "fragment " + fragment + " arrived twice with different content");
    }
    return present == count ? join() : null;
  }

  /** Returns the number of bytes that have been added. */
  public long size() {
    return total;
  }

  private byte[] join() {
    ByteBuffer whole = ByteBuffer.allocate(Math.toIntExact(total));
    for (byte[] fragment : fragments) {
      if (fragment != null) {
        whole.put(fragment);
      }
    }
    return whole.array();
  }
}
