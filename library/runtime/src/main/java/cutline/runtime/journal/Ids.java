package cutline.runtime.journal;

import java.util.HexFormat;

/** The ids of requests to services: a key, a dot, and a hash in hexadecimal. */
public final class Ids {

  private static final int HASH_DIGITS = 32;
  private static final int NUMBER_DIGITS = 12;

  /** The highest {@link #number}. */
  static final long MAX_NUMBER = 1L << (4 * NUMBER_DIGITS);

  private Ids() {}

  /** Returns the key of an id. */
  public static String key(String id) {
    return id.substring(0, id.length() - HASH_DIGITS - 1);
  }

  static String hash(String id) {
    return id.substring(id.length() - HASH_DIGITS);
  }

  /** Returns a positive number that is the same for an id in every process. */
  public static long number(String id) {
    return 1 + HexFormat.fromHexDigitsToLong(id, id.length() - NUMBER_DIGITS, id.length());
  }

  static boolean isValid(String id) {
    return id.matches("[!-~]+\\.[0-9a-f]{32}");
  }
}
