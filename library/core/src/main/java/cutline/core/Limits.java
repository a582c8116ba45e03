package cutline.core;

/**
 * Limits that keep snapshots from using up a process's memory.
 *
 * @param maxSnapshots the maximum number of undecided snapshots that a process records at the same
 *     time
 * @param maxRecordedMessages the maximum number of messages in flight that a process records for
 *     one snapshot
 * @param maxUndecidedSpan the maximum number of snapshots that an initiator can start, counting
 *     from its oldest undecided snapshot
 */
public record Limits(int maxSnapshots, int maxRecordedMessages, int maxUndecidedSpan) {

  /** 64 snapshots at once, a million messages for each, and a span of 1,024 numbers. */
  public static final Limits DEFAULT = new Limits(64, 1_000_000, 1_024);

  /**
   * Throws an {@link IllegalArgumentException} if a limit is less than 1; only {@code
   * maxRecordedMessages} may be 0.
   */
  public Limits {
    if (maxSnapshots < 1 || maxRecordedMessages < 0 || maxUndecidedSpan < 1) {
      throw new IllegalArgumentException("a limit is too small");
    }
  }
}
