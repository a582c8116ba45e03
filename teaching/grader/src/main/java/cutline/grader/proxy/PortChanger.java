package cutline.grader.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.Map;

/**
 * Replaces the ports in an {@code InitBranch} as its bytes pass through. It looks for the encoded
 * field, so it doesn't have to wait for the whole message, or know the framing.
 */
final class PortChanger {

  /**
   * All ports from here on take three bytes, so replacing one doesn't change a message's length.
   */
  static final int MIN_PORT = 1 << 14;

  private static final char PORT_TAG = 3 << 3;

  private final Map<String, String> fields = new HashMap<>();
  private String incomplete = "";

  PortChanger(Map<Integer, Integer> replacements) {
    replacements.forEach((from, to) -> fields.put(field(from), field(to)));
  }

  private static String field(int port) {
    return new String(
        new char[] {
          PORT_TAG,
          (char) ((port & 127) | 128),
          (char) ((port >> 7 & 127) | 128),
          (char) (port >> 14)
        });
  }

  /** If the bytes end in the middle of a port, keeps that field back until the next call. */
  ByteString change(ByteString bytes) {
    String text = incomplete + bytes.toString(ISO_8859_1);
    // A tag on its own has already been passed on, because it doesn't change.
    int start = Math.min(1, incomplete.length());
    for (Map.Entry<String, String> field : fields.entrySet()) {
      text = text.replace(field.getKey(), field.getValue());
    }
    String tail = text.substring(Math.max(0, text.lastIndexOf(PORT_TAG)));
    incomplete = fields.keySet().stream().anyMatch(field -> field.startsWith(tail)) ? tail : "";
    return ByteString.copyFrom(text.substring(start, text.length() - rest().size()), ISO_8859_1);
  }

  /** Returns the bytes that are being kept back. */
  ByteString rest() {
    return ByteString.copyFrom(incomplete.isEmpty() ? "" : incomplete.substring(1), ISO_8859_1);
  }
}
