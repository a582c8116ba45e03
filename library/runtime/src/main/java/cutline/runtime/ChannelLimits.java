package cutline.runtime;

/**
 * Limits for each channel of a process. A process keeps handling incoming messages even if its
 * outgoing channels are full. Otherwise, two processes with full channels could wait for each other
 * forever.
 *
 * @param inMemory how many unacknowledged entries the sender keeps in memory; the others are only
 *     in its store
 * @param backlog how many unacknowledged messages make the sender refuse new work; follow-ups (the
 *     messages that a handler sends) are never refused
 * @param undelivered how many messages the receiver stores for a blocked channel; the others stay
 *     with the sender
 */
public record ChannelLimits(int inMemory, int backlog, int undelivered) {

  /** The limits of every process outside of tests. */
  public static final ChannelLimits DEFAULT = new ChannelLimits(80_000, 65_536, 1_000);

  /** The size at which a backlog is full, however few messages it has. */
  public static final long BACKLOG_BYTES = 64 * 1024 * 1024;

  /** Returns whether a backlog makes its sender refuse new work. */
  public boolean isFull(long messages, long bytes) {
    return messages >= backlog || bytes >= BACKLOG_BYTES;
  }
}
