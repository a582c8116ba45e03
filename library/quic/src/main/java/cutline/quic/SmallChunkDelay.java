package cutline.quic;

import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionPathStats;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Delays small chunks by a fraction of the round-trip time, so that frames sent during the delay
 * can leave in the same packet. On long paths, fewer packets also mean fewer false losses, because
 * QUIC assumes that a packet is lost when several later packets have overtaken it.
 */
final class SmallChunkDelay {

  private static final int ROUND_TRIP_FRACTION = 16;

  /** Shorter delays are skipped, because waking up a thread takes about as long. */
  private static final long MIN_DELAY = TimeUnit.MICROSECONDS.toNanos(200);

  /** Limits the delay. If this process was paused, the measured round-trip time is too long. */
  static final long MAX_DELAY = TimeUnit.MILLISECONDS.toNanos(20);

  private static final long MEASURE_INTERVAL = TimeUnit.MILLISECONDS.toNanos(100);

  private final QuicChannel channel;
  private long delay;
  private long measuredAt;
  private boolean measured;
  private long next;

  SmallChunkDelay(QuicChannel channel) {
    this.channel = channel;
    next = System.nanoTime();
  }

  long remaining() {
    return next - System.nanoTime();
  }

  void leaves() {
    long now = System.nanoTime();
    if (!measured || now - measuredAt >= MEASURE_INTERVAL) {
      measured = true;
      measuredAt = now;
      delay = Math.min(roundTrip() / ROUND_TRIP_FRACTION, MAX_DELAY);
    }
    next = delay < MIN_DELAY ? now : now + delay;
  }

  private long roundTrip() {
    Future<QuicConnectionPathStats> stats = channel.collectPathStats(0);
    return stats.isSuccess() ? stats.getNow().rtt() : 0;
  }
}
