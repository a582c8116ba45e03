package cutline.runtime.channel;

import java.time.Duration;

/**
 * How long one {@link Link} waits for a handshake, and how long it pauses before the next.
 *
 * <p>Suppose that 40 processes start on two cores. Each has 39 handshakes at once, and none gets
 * the processor time to finish within five seconds. If they all gave up then, and started over, the
 * machine would stay busy forever. So a handshake's timeout grows with the number of peers, and
 * doubles whenever it was too short. The pauses double after each failure, up to a twentieth of
 * that timeout, so that retries cost a large or slow system no more than a small one.
 *
 * <p>Long pauses don't delay a peer that restarts, because its probe {@linkplain #resetPause
 * resets} them. All times are in nanoseconds.
 */
public final class Backoff {

  /** The first timeout in a system of up to six processes. */
  public static final long MIN_TIMEOUT = Duration.ofSeconds(5).toNanos();

  /** The first pause. */
  public static final long MIN_PAUSE = Duration.ofMillis(20).toNanos();

  private static final int PAUSES_PER_TIMEOUT = 20;

  /** The longest pause in such a system, as long as no handshake times out. */
  public static final long SHORT_PAUSE = MIN_TIMEOUT / PAUSES_PER_TIMEOUT;

  private static final long TIMEOUT_PER_PEER = Duration.ofSeconds(1).toNanos();
  private static final long MAX_TIMEOUT = Duration.ofMinutes(1).toNanos();

  private final long firstTimeout;
  private long timeout;
  private long pause = MIN_PAUSE;

  Backoff(int peers) {
    firstTimeout = Math.clamp(peers * TIMEOUT_PER_PEER, MIN_TIMEOUT, MAX_TIMEOUT);
    timeout = firstTimeout;
  }

  /** Returns how long to wait for the peer's greeting, and then for its hello. */
  long timeout() {
    return timeout;
  }

  private long longestPause() {
    return timeout / PAUSES_PER_TIMEOUT;
  }

  void timedOut() {
    timeout = Math.min(2 * timeout, MAX_TIMEOUT);
  }

  /**
   * Returns the pause after a dial that has ended. A dial that was slow shows that a machine is
   * busy, so the pause is at least as long as that {@code duration}, up to the limit.
   */
  long nextPause(long duration) {
    long next = Math.min(Math.max(pause, duration), longestPause());
    pause = 2 * next;
    return next;
  }

  /**
   * Called when a handshake has succeeded. If its connection breaks, the next dial follows within
   * {@link #SHORT_PAUSE}, however many have failed before.
   */
  void connected() {
    timeout = firstTimeout;
    pause = Math.min(pause, SHORT_PAUSE);
  }

  void resetPause() {
    pause = MIN_PAUSE;
  }
}
