package cutline.netty;

import cutline.runtime.network.Transport;
import io.netty.channel.Channel;
import io.netty.channel.group.ChannelGroup;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/** Decides which incoming connections a server accepts, within its {@link ConnectionLimits}. */
@SuppressWarnings("FutureReturnValueIgnored")
public final class Admission {

  /** Gets each connection after its handshake. */
  public final Transport.Acceptor acceptor;

  /** The limits for the server and for each of its connections. */
  public final ConnectionLimits limits;

  /** Counts the connections that the server closes. */
  public final Rejections rejections;

  final ChannelGroup connections;
  final LongAdder asked = new LongAdder();
  private final AtomicInteger unproven = new AtomicInteger();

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
    } else if (unproven.get() >= limits.unproven()) {
      String why = limits.unproven() + " connections have not delivered a frame yet";
      rejections.count(remote, Rejection.CROWDED, why);
    } else {
      return connections.add(channel);
    }
    channel.close();
    return false;
  }

  /**
   * Closes the connection unless its first frame arrives in time. Run the returned action when the
   * frame has arrived, or when it is no longer expected.
   */
  public Runnable probation(Channel channel, String remote) {
    unproven.incrementAndGet();
    String why = "no frame within " + limits.silence().toMillis() + " ms";
    Future<?> deadline =
        channel
            .eventLoop()
            .schedule(
                () -> {
                  rejections.count(remote, Rejection.SILENCE, why);
                  channel.close();
                },
                limits.silence().toNanos(),
                TimeUnit.NANOSECONDS);
    AtomicBoolean over = new AtomicBoolean();
    Runnable end =
        () -> {
          if (over.compareAndSet(false, true)) {
            deadline.cancel(false);
            unproven.decrementAndGet();
          }
        };
    channel.closeFuture().addListener(done -> end.run());
    return end;
  }
}
