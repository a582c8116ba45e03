package cutline.core;

import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a snapshot. Ids are never reused, and an initiator's ids sort from oldest to newest.
 *
 * @param incarnation the initiator's incarnation, starting at 1; a new incarnation begins at each
 *     start and after each restore
 * @param number the snapshot's number; an initiator's numbers start at 1, and start again at 1
 *     after each restore
 */
public record SnapshotId(String initiator, long incarnation, long number)
    implements Comparable<SnapshotId> {

  private static final Comparator<SnapshotId> ORDER =
      Comparator.comparing(SnapshotId::initiator)
          .thenComparingLong(SnapshotId::incarnation)
          .thenComparingLong(SnapshotId::number);

  /** Throws an {@link IllegalArgumentException} if the name is empty or a number is less than 1. */
  public SnapshotId {
    if (initiator.isEmpty() || incarnation < 1 || number < 1) {
      throw new IllegalArgumentException(
          "not a snapshot id: '%s.%d.%d'".formatted(initiator, incarnation, number));
    }
  }

  /**
   * Parses an id such as {@code A.1.7}. The initiator's name may contain dots.
   *
   * @throws IllegalArgumentException if the text isn't a snapshot id
   */
  public static SnapshotId parse(String text) {
    int numberDot = text.lastIndexOf('.');
    int incarnationDot = text.lastIndexOf('.', numberDot - 1);
    if (incarnationDot < 1) {
      throw notAnId(text, null);
    }
    try {
      SnapshotId id =
          new SnapshotId(
              text.substring(0, incarnationDot),
              Long.parseLong(text, incarnationDot + 1, numberDot, 10),
              Long.parseLong(text, numberDot + 1, text.length(), 10));
      if (!id.toString().equals(text)) {
        throw notAnId(text, null);
      }
      return id;
    } catch (NumberFormatException e) {
      throw notAnId(text, e);
    }
  }

  private static IllegalArgumentException notAnId(String text, @Nullable Throwable cause) {
    return new IllegalArgumentException(
        "not a snapshot id: '" + text + "' (expected initiator.incarnation.number, as in A.1.7)",
        cause);
  }

  @Override
  public int compareTo(SnapshotId other) {
    return ORDER.compare(this, other);
  }

  // A record's own equals and hashCode are slow until the JVM has compiled them.

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SnapshotId id
        && number == id.number
        && incarnation == id.incarnation
        && initiator.equals(id.initiator);
  }

  @Override
  public int hashCode() {
    return 31 * (31 * initiator.hashCode() + Long.hashCode(incarnation)) + Long.hashCode(number);
  }

  @Override
  public String toString() {
    return initiator + "." + incarnation + "." + number;
  }
}
