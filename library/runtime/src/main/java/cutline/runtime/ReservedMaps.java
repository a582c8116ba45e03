package cutline.runtime;

import cutline.runtime.wire.SavedRequest;
import java.util.regex.Pattern;

/**
 * The names of the maps in which a process keeps requests and replies. They are keyed state, so
 * they are committed, undone, recorded and restored like all other entries. Each name starts with a
 * character that no user's map can have, and each value is a {@link SavedRequest}.
 */
public final class ReservedMaps {

  private static final char RESERVED = 0x7F;

  /** The clients' unanswered requests, by key. */
  public static final String CLIENTS = RESERVED + "clients";

  /** The replies to clients, by key. */
  public static final String REPLIES = RESERVED + "replies";

  /** The requests to services that a restore has undone, by the service, a space and the id. */
  public static final String FORGOTTEN = RESERVED + "forgotten";

  /** The key of an entry in {@link #FORGOTTEN} that stands for those that had no room. */
  public static final String MORE_FORGOTTEN = "...";

  /** Starts the name of each service's map, which has its unanswered requests, by id. */
  public static final String SERVICE = RESERVED + "to:";

  /** A key becomes part of an id, which must fit into an HTTP header. Providers allow 255 bytes. */
  private static final Pattern KEY = Pattern.compile("[!-~]{1,200}");

  /** With its hash and its times, a message must fit into a keyed value. */
  private static final int MAX_BYTES = 55 * 1024;

  private ReservedMaps() {}

  /** Returns whether the name of a map, or a key that starts with one, is one of these. */
  public static boolean isReserved(String name) {
    return !name.isEmpty() && name.charAt(0) == RESERVED;
  }

  /** Throws an {@link IllegalArgumentException} unless this can be the key of a request. */
  public static void requireKey(String key) {
    if (key == null || !KEY.matcher(key).matches()) {
      throw new IllegalArgumentException(
          "the key of a request must have 1 to 200 ASCII characters and no spaces");
    }
  }

  /** Returns an encoded request or reply, or throws an {@link IllegalArgumentException}. */
  public static byte[] requireFit(byte[] message) {
    if (message.length > MAX_BYTES) {
      throw new IllegalArgumentException(
          "the request or reply has %d bytes, but the maximum is %d"
              .formatted(message.length, MAX_BYTES));
    }
    return message;
  }

  /** Explains {@link #MORE_FORGOTTEN} to an operator. */
  public static String whyUnlisted(String process) {
    return ("the requests that %s has forgotten don't fit into an eighth of its heap. Ask the services"
            + " for their records. Or give it a larger heap (-Xmx), and repeat the restore that first"
            + " caused this message, which also undoes all work since then")
        .formatted(process);
  }
}
