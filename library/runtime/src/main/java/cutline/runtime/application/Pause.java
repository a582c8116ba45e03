package cutline.runtime.application;

import static cutline.runtime.time.Deadlines.AT_ONCE;
import static cutline.runtime.time.Deadlines.NEVER;

import cutline.runtime.channel.Backoff;
import cutline.runtime.channel.PeerSet;
import cutline.runtime.process.NodeContext;
import cutline.runtime.time.StepClock;
import java.time.Duration;

/**
 * Makes deliveries, ticks and timers wait, so that the process can reconnect to its peers. A
 * handshake takes several steps, so the application can keep it from finishing, in two ways:
 *
 * <ul>
 *   <li>If a slow handler fills each step, the handshake times out, again and again. So a pause
 *       follows a very slow step, if a peer is disconnected.
 *   <li>The members of a restore learn its decision from the handshake, and refuse all calls until
 *       then. If a restored message hung the coordinator first, they would wait forever. So the
 *       coordinator pauses until it has announced the decision.
 * </ul>
 */
public final class Pause {

  private static final long DURATION = 2 * Backoff.SHORT_PAUSE;

  /** A member that takes longer has probably crashed, and will learn the decision at its start. */
  private static final long MAX_ANNOUNCEMENT = Duration.ofSeconds(5).toNanos();

  private final NodeContext<?, ?> context;
  private final PeerSet peers;
  private long endsAt = AT_ONCE;
  private boolean isAnnouncing;

  public Pause(NodeContext<?, ?> context, PeerSet peers) {
    this.context = context;
    this.peers = peers;
  }

  public void beginIfTooSlow(long now) {
    StepClock clock = context.step().clock();
    if (clock.isVerySlow() && !peers.areAllConnected()) {
      endsAt = Math.max(endsAt, now + clock.elapsed() + DURATION);
    }
  }

  /** Begins the coordinator's pause, which lasts until all members have reconnected. */
  public void beginAnnouncement(long now) {
    isAnnouncing = true;
    endsAt = now + MAX_ANNOUNCEMENT;
  }

  /** Ends the coordinator's pause if that is due, and returns whether it was. */
  public boolean endAnnouncement(long now) {
    if (dueAt() > now) {
      return false;
    }
    isAnnouncing = false;
    endsAt = AT_ONCE;
    return true;
  }

  public long dueAt() {
    if (!isAnnouncing) {
      return NEVER;
    }
    return peers.areAllConnected() ? AT_ONCE : endsAt;
  }

  /** Returns when messages may be delivered again. That time has usually passed. */
  public long earliestDelivery() {
    return endsAt;
  }

  /**
   * Returns when ticks and timers may run again. They start new work, so this is {@code NEVER}
   * during the start-up check, and during a restore that would undo the work.
   */
  long earliestTimer() {
    return context.status().isRunning() && context.status().restoring() == null ? endsAt : NEVER;
  }
}
