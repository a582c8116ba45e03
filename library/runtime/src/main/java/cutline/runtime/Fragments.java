package cutline.runtime;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Splits data that doesn't fit into one frame into numbered parts, and joins the parts again. */
public final class Fragments {

  /** Maximum size of a part, in bytes. A frame can hold more, but needs room for other fields. */
  private static final int SIZE = 48 * 1024;

  /** Maximum size of the joined data, in bytes. */
  public static final int MAX_TOTAL = 256 * 1024 * 1024;

  private byte[] @Nullable [] parts = {};
  private int present;
  private long total;

  /** Starts to collect the parts of one piece of data. */
  public Fragments() {}

  /** Returns one or more parts of at most 48 KiB each. */
  public static List<byte[]> split(byte[] whole) {
    List<byte[]> parts = new ArrayList<>();
    int from = 0;
    do {
      int to = Math.min(whole.length, from + SIZE);
      parts.add(Arrays.copyOfRange(whole, from, to));
      from = to;
    } while (from < whole.length);
    return parts;
  }

  /**
   * Adds one part. Adding the same part again has no effect.
   *
   * @return the joined data once all parts are present, otherwise {@code null}
   * @throws MalformedException if the part contradicts earlier parts or the data is too large
   */
  public byte @Nullable [] add(int part, int count, byte[] data) throws MalformedException {
    if (count < 1 || count > Math.ceilDiv(MAX_TOTAL, SIZE) || part < 0 || part >= count) {
      throw new MalformedException("there is no part " + part + " of " + count);
    }
    if (parts.length == 0) {
      parts = new byte[count][];
    }
    if (parts.length != count) {
      throw new MalformedException(
          "a part says that there are "
              + count
              + " parts, but an earlier part says "
              + parts.length);
    }
    byte[] earlier = parts[part];
    if (earlier == null) {
      parts[part] = data;
      present++;
      total += data.length;
    } else if (!Arrays.equals(earlier, data)) {
      throw new MalformedException("part " + part + " arrived twice with different content");
    }
    return present == count ? join() : null;
  }

  private byte[] join() {
    ByteBuffer whole = ByteBuffer.allocate(Math.toIntExact(total));
    for (byte[] part : parts) {
      if (part != null) {
        whole.put(part);
      }
    }
    return whole.array();
  }
}
