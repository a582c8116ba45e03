package cutline.netty;

import cutline.runtime.network.Transport;
import io.netty.channel.Channel;
import io.netty.channel.group.ChannelGroup;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Decides which incoming connections a server accepts, within its {@link ConnectionLimits}.
 *
 * <p>Until a connection has delivered its first frame, it may be a stranger's. But a peer on a busy
 * machine looks just as silent, and dropping it would only make it start over. So a connection that
 * is late stays for up to a minute, as long as no new one needs its place.
 */
@SuppressWarnings("FutureReturnValueIgnored")
public final class Admission {

  /** How many times its {@link ConnectionLimits#silence} a connection may take if there is room. */
  private static final int MAX_SILENCES = 12;

  /** Gets each connection after its handshake. */
  public final Transport.Acceptor acceptor;

  /** The limits for the server and for each of its connections. */
  public final ConnectionLimits limits;

  /** Counts the connections that the server closes. */
  public final Rejections rejections;

  final ChannelGroup connections;
  final LongAdder asked = new LongAdder();

  /** The connections without a frame, oldest first. To use the set, synchronize on it. */
  private final SequencedSet<Probation> unproven = new LinkedHashSet<>();

  private record Probation(Channel channel, String remote, long since) {}

  /** Admitted connections are added to {@code connections}. */
  public Admission(
      Transport.Acceptor acceptor,
      ChannelGroup connections,
      ConnectionLimits limits,
      Rejections rejections) {
    this.acceptor = acceptor;
    this.connections = connections;
    this.limits = limits;
    this.rejections = rejections;
  }

  /** Returns false, and closes the connection, if there are too many connections. */
  public boolean admits(Channel channel, String remote) {
    asked.increment();
    // Connections that arrive together may exceed the limit by one or two, which is harmless.
    if (connections.size() >= limits.connections()) {
      rejections.count(remote, Rejection.FULL, limits.connections() + " connections are open");
    } else if (!makeRoom()) {
      String why = limits.unproven() + " connections have not delivered a frame yet";
      rejections.count(remote, Rejection.CROWDED, why);
    } else {
      return connections.add(channel);
    }
    channel.close();
    return false;
  }

  /** Returns whether there is room for an unproven connection, if need be in a late one's place. */
  private boolean makeRoom() {
    Probation oldest;
    synchronized (unproven) {
      if (unproven.size() < limits.unproven()) {
        return true;
      } else if (System.nanoTime() - unproven.getFirst().since() < limits.silence().toNanos()) {
        return false;
      }
      oldest = unproven.removeFirst();
    }
    drop(oldest, limits.silence());
    return true;
  }

  private void drop(Probation late, Duration limit) {
    rejections.count(
        late.remote(), Rejection.SILENCE, "no frame within " + limit.toMillis() + " ms");
    late.channel().close();
  }

  /**
   * Closes the connection unless its first frame arrives in time. Run the returned action when the
   * frame has arrived, or when it is no longer expected.
   */
  public Runnable probation(Channel channel, String remote) {
    Probation probation = new Probation(channel, remote, System.nanoTime());
    synchronized (unproven) {
      unproven.add(probation);
    }
    Duration limit = limits.silence().multipliedBy(MAX_SILENCES);
    Future<?> deadline =
        channel
            .eventLoop()
            .schedule(() -> drop(probation, limit), limit.toNanos(), TimeUnit.NANOSECONDS);
    Runnable end =
        () -> {
          deadline.cancel(false);
          synchronized (unproven) {
            unproven.remove(probation);
          }
        };
    channel.closeFuture().addListener(_ -> end.run());
    return end;
  }
}
