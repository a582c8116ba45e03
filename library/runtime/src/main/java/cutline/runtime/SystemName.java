package cutline.runtime;

/**
 * The full name of a system: the name that its user has chosen and, if it has started from a saved
 * snapshot, its origin.
 */
public final class SystemName {

  private static final String FROM = " from snapshot ";

  private SystemName() {}

  /** Returns the full name of a system that starts from the snapshot that {@code origin} names. */
  public static String of(String chosen, String origin) {
    return chosen + FROM + origin;
  }

  /** Returns whether two full names are equal, except for their origins. */
  public static boolean differOnlyInOrigin(String one, String other) {
    return chosen(one).equals(chosen(other));
  }

  private static String chosen(String full) {
    int end = full.lastIndexOf(FROM);
    return end < 0 ? full : full.substring(0, end);
  }
}
