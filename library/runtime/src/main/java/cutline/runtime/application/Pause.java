package cutline.runtime.application;

import static cutline.runtime.time.Deadlines.AT_ONCE;
import static cutline.runtime.time.Deadlines.NEVER;

import cutline.runtime.channel.Link;
import cutline.runtime.channel.PeerSet;
import cutline.runtime.process.NodeContext;
import cutline.runtime.time.StepClock;

/**
 * Pauses a slow application, so that the process can reconnect to its peers.
 *
 * <p>A handshake takes several steps. If a slow handler fills each of them, the handshake times
 * out, again and again. So if a peer is disconnected after a very slow step, deliveries, ticks and
 * timers wait until a handshake has had time to finish.
 */
public final class Pause {

  private static final long DURATION = 2 * Link.MAX_REDIAL_DELAY;

  private final NodeContext<?, ?> context;
  private final PeerSet peers;
  private long endsAt = AT_ONCE;

  public Pause(NodeContext<?, ?> context, PeerSet peers) {
    this.context = context;
    this.peers = peers;
  }

  public void beginIfTooSlow(long now) {
    StepClock clock = context.step().clock();
    if (clock.isVerySlow() && !peers.areAllConnected()) {
      endsAt = now + clock.elapsed() + DURATION;
    }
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
