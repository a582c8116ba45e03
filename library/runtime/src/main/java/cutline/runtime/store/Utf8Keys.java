package cutline.runtime.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;

/** Converts between a store's string keys and bytes, which have the same prefixes. */
public final class Utf8Keys {

  private static final byte LAST = (byte) 0xFF;

  private Utf8Keys() {}

  /** Returns a key's bytes, or throws an {@link IllegalArgumentException} for invalid Unicode. */
  public static byte[] bytes(String key) {
    byte[] bytes = key.getBytes(UTF_8);
    if (!text(bytes).equals(key)) {
      throw new IllegalArgumentException("invalid Unicode in key '" + key + "'");
    }
    return bytes;
  }

  /** Returns an exclusive upper bound for exactly the keys with this prefix. */
  public static byte[] upperBound(String prefix) {
    byte[] bytes = bytes(prefix);
    byte[] bound = Arrays.copyOf(bytes, bytes.length + 1);
    bound[bytes.length] = LAST;
    return bound;
  }

  /** Returns the key with these {@link #bytes}. */
  public static String text(byte[] key) {
    return new String(key, UTF_8);
  }
}
