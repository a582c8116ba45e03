package cutline.runtime.application;

import static cutline.runtime.time.Timed.AT_ONCE;
import static cutline.runtime.time.Timed.NEVER;

import cutline.runtime.channel.Link;
import cutline.runtime.channel.PeerSet;
import cutline.runtime.process.NodeContext;
import cutline.runtime.time.StepClock;

/**
 * Says when the application may work again. A handshake takes several steps, and times out if a
 * slow handler fills each of them. So if a peer is disconnected after a very slow step, deliveries,
 * ticks and timers pause until a handshake can have finished.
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

  public long earliestDelivery() {
    return endsAt;
  }

  /** Unlike deliveries, ticks and timers are new work, so they also need a running process. */
  long earliestTimer() {
    return context.status().isRunning() && context.status().restoring() == null ? endsAt : NEVER;
  }
}
