package cutline.netty;

import cutline.runtime.network.Transport;
import java.time.Duration;

/**
 * Limits the time, connections and memory that peers can take up.
 *
 * @param connect how long to wait for the other host when dialing
 * @param silence how long to wait at least for an accepted connection's first frame, or for the
 *     greeting of a dialed peer
 * @param unproven how many connections to a server may be waiting for their first frame
 * @param connections how many connections to a server may be open
 * @param queuedBytes a connection is closed if its peer leaves more than this many bytes unread
 */
public record ConnectionLimits(
    Duration connect, Duration silence, int unproven, int connections, int queuedBytes) {

  /** These defaults suit a bank with a few hundred branches. */
  public static final ConnectionLimits DEFAULT =
      new ConnectionLimits(
          Duration.ofSeconds(2), Duration.ofSeconds(5), 256, 1024, 64 * 1024 * 1024);

  /** Returns how long to wait for the greeting of the peer that this dialer has reached. */
  public Duration greetingTimeout(Transport.Dialer dialer) {
    return dialer.timeout().compareTo(silence) > 0 ? dialer.timeout() : silence;
  }
}
