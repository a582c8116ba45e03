package cutline.tcp;

import cutline.core.ChannelOrder;
import cutline.netty.Admission;
import cutline.netty.ConnectionLimits;
import cutline.netty.Credentials;
import cutline.netty.NettyNetwork;
import cutline.netty.Sockets;
import cutline.runtime.network.DialFailure;
import cutline.runtime.network.Transport;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A network over TCP, with FIFO channels. */
public final class TcpNetwork extends NettyNetwork {

  private static final int BACKLOG = 1024;
  private static final int MAX_READ = 64 * 1024;
  private static final int READS_PER_LOOP = 4;
  private static final int ACCEPTS_PER_LOOP = 64;

  private final Sockets sockets;
  private final TlsTasks acceptTasks = new TlsTasks();
  private final TlsTasks dialTasks = new TlsTasks(); // Our own dials don't wait for strangers.
  private final @Nullable Supplier<SslContext> accepts;
  private final @Nullable Supplier<SslContext> dials;

  /** The network uses TLS if there are {@code credentials}. */
  public TcpNetwork(int threads, ConnectionLimits limits, @Nullable Credentials credentials) {
    this(threads, limits, Sockets.best(), credentials);
  }

  TcpNetwork(
      int threads, ConnectionLimits limits, Sockets sockets, @Nullable Credentials credentials) {
    super("cutline-tcp", threads, sockets.handlers(), limits, credentials);
    this.sockets = sockets;
    accepts = credentials == null ? null : credentials.current(credentials::server);
    dials = credentials == null ? null : credentials.current(credentials::client);
  }

  @Override
  public ChannelOrder order() {
    return ChannelOrder.FIFO;
  }

  void configure(Channel channel) {
    channel.config().setOption(ChannelOption.TCP_NODELAY, true);
    channel
        .config()
        .setRecvByteBufAllocator(
            new AdaptiveRecvByteBufAllocator(512, 2048, MAX_READ)
                .maxMessagesPerRead(READS_PER_LOOP));
    sockets.keepAlive(channel.config());
  }

  private static void secure(Channel channel, @Nullable Supplier<SslContext> tls, TlsTasks tasks) {
    if (tls != null) {
      SslHandler handler = tls.get().newHandler(channel.alloc(), tasks.of(channel));
      handler.setHandshakeTimeoutMillis(0); // The deadlines of our own handshake cover it.
      channel.pipeline().addLast(handler);
    }
  }

  @Override
  protected ChannelFuture bind(EventLoopGroup by, InetSocketAddress address, Admission admission) {
    return new ServerBootstrap()
        .group(by)
        .channel(sockets.server)
        .option(ChannelOption.SO_REUSEADDR, true)
        .option(ChannelOption.SO_BACKLOG, BACKLOG)
        // With epoll, Netty accepts one connection per loop, which is too few if the thread is
        // busy.
        .option(
            ChannelOption.RECVBUF_ALLOCATOR,
            new ServerChannelRecvByteBufAllocator()
                .respectMaybeMoreData(false)
                .maxMessagesPerRead(ACCEPTS_PER_LOOP))
        .childHandler(
            initializer((Channel channel) -> {
              configure(channel);
              String remote = text(channel.remoteAddress());
              if (admission.admits(channel, remote)) {
                channel
                    .pipeline()
                    .addLast(
                        accepts == null
                            ? sameUser(
                                false,
                                (InetSocketAddress) channel.localAddress(),
                                channel::remoteAddress)
                            : new TlsOnly());
                secure(channel, accepts, acceptTasks);
                channel.pipeline().addLast(new AcceptHandshake(channel, remote, admission));
              }
            }))
        .bind(address);
  }

  @Override
  protected void connect(
      EventLoop by, InetSocketAddress address, String peer, Transport.Dialer dialer) {
    DialHandshake handshake = new DialHandshake(peer, dialer, limits, rejections);
    new Bootstrap()
        .group(by)
        .channel(sockets.client)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) limits.connect().toMillis())
        .handler(
            initializer((Channel channel) -> {
              configure(channel);
              dialed.add(channel);
              if (dials == null) {
                channel.pipeline().addLast(sameUser(true, address, channel::localAddress));
              }
              secure(channel, dials, dialTasks);
              channel.pipeline().addLast(handshake);
            }))
        .connect(address)
        .addListener(connected -> {
          if (!connected.isSuccess()) {
            handshake.fail(whyNot(peer, connected.cause()));
          }
        });
  }

  private DialFailure whyNot(String peer, Throwable cause) {
    return switch (cause) {
      case ConnectTimeoutException _ ->
          DialFailure.of(peer + " did not answer within " + limits.connect().toMillis() + " ms");
      case ConnectException _ -> DialFailure.absent("nothing is listening at " + peer);
      case NoRouteToHostException _ ->
          DialFailure.of(
              "there is no route to "
                  + peer
                  + " (is its machine off, or has its address changed?)");
      default -> DialFailure.of("cannot reach " + peer + ": " + cause.getMessage());
    };
  }
}
