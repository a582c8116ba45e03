package cutline.runtime.channel;

import cutline.runtime.encoding.Untrusted;
import cutline.runtime.wire.Acknowledgement;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Back pressure on the channel to one peer.
 *
 * <p>Suppose that A sends to B, and B's handler sends a <i>follow-up</i> to C, whose channel is
 * full. B can't refuse that follow-up, because it has already accepted A's message. So B tells A in
 * its acknowledgements, A tells its own senders, and all of them refuse new work. Otherwise, B's
 * backlog would grow without limit.
 */
final class BackPressure implements Pressure {

  /** How often a process repeats that a channel is full, in nanoseconds. */
  static final long REPEAT_INTERVAL = Duration.ofMillis(100).toNanos();

  /**
   * How long a peer's report of pressure counts, in nanoseconds. On a non-FIFO channel, an old
   * report may arrive last, and would otherwise make us refuse work forever.
   */
  private static final long LIFETIME = Duration.ofSeconds(5).toNanos();

  private final Outbox outbox;
  private final int processes;

  /** The peer's last acknowledgement, which carries its report of pressure. */
  private Acknowledgement report = Acknowledgement.getDefaultInstance();

  private long expiry;

  /** The channel under pressure that the peer's messages have last led to; {@code null} if none. */
  private @Nullable Pressure downstream;

  BackPressure(Outbox outbox, int processes) {
    this.outbox = outbox;
    this.processes = processes;
  }

  void reported(Acknowledgement last, long now) {
    report = last;
    expiry = now + LIFETIME;
  }

  /** Returns why the peer accepts no more messages; empty if it does. */
  String stopReason() {
    return Untrusted.line(report.getStopReason());
  }

  /**
   * Returns 1 if this channel is full, 2 if the peer's follow-ups fill a channel, and so on; 0 if
   * there is no pressure. We ignore a distance that is longer than any path through the system to a
   * service. Otherwise, processes in a cycle could keep passing a report around after the channel
   * has drained.
   */
  @Override
  public int distance(long now) {
    if (!outbox.hasRoomForMessage()) {
      return 1;
    }
    int reported = report.getFullChannelDistance();
    return reported > 0 && reported <= processes && now < expiry ? reported + 1 : 0;
  }

  /** Remembers that a message from the peer has caused a follow-up on a channel under pressure. */
  void leadsTo(Pressure channel) {
    downstream = channel;
  }

  /** Returns the distance to report to the peer. */
  int distanceToReport(long now) {
    int distance = downstream == null ? 0 : downstream.distance(now);
    if (distance == 0) {
      downstream = null;
    }
    return distance;
  }
}
