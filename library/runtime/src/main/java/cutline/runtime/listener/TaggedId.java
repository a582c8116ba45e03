package cutline.runtime.listener;

import cutline.core.SnapshotId;
import java.util.HexFormat;

/**
 * Names one complete snapshot among those of all systems, as in {@code 5f3a9c01-A.1.7}. An id alone
 * can't, because each new system has its own A.1.7, and so may a copy of the same system.
 *
 * @param tag a random number that the initiator drew when it started
 */
public record TaggedId(int tag, SnapshotId id) {

  private static final int DIGITS = 8;

  /**
   * Parses the result of {@link #toString}.
   *
   * @throws IllegalArgumentException if the text has another form
   */
  public static TaggedId parse(String text) {
    if (!hasTag(text)) {
      throw new IllegalArgumentException(
          "not a snapshot id: '" + text + "' (expected one like 5f3a9c01-A.1.7)");
    }
    return new TaggedId(
        HexFormat.fromHexDigits(text, 0, DIGITS), SnapshotId.parse(text.substring(DIGITS + 1)));
  }

  /** Returns whether the text starts with a tag. */
  public static boolean hasTag(String text) {
    return text.matches("(?s)[0-9a-f]{8}-.+\\.\\d+\\.\\d+");
  }

  @Override
  public String toString() {
    return HexFormat.of().toHexDigits(tag) + "-" + id;
  }
}
