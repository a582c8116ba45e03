package cutline.quic;

import cutline.core.ChannelOrder;
import cutline.netty.Admission;
import cutline.netty.ConnectionLimits;
import cutline.netty.Credentials;
import cutline.netty.NettyNetwork;
import cutline.netty.Sockets;
import cutline.runtime.network.Transport;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.group.ChannelGroup;
import io.netty.handler.codec.quic.EpollQuicUtils;
import io.netty.handler.codec.quic.Quic;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicChannelBootstrap;
import io.netty.handler.codec.quic.QuicChannelOption;
import io.netty.handler.codec.quic.QuicClientCodecBuilder;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.SegmentedDatagramPacketAllocator;
import io.netty.handler.flush.FlushConsolidationHandler;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A network over UDP, using QUIC, with non-FIFO channels. */
public final class QuicNetwork extends NettyNetwork {

  /** A peer that is silent for this long is considered gone. */
  static final Duration IDLE = Duration.ofSeconds(3);

  /** The maximum number of datagrams per system call, if the platform supports more than one. */
  private static final int DATAGRAMS_PER_CALL = 16;

  /** The buffer size per datagram, in bytes. Cutline sends only smaller datagrams. */
  private static final int MAX_DATAGRAM = 2048;

  private static final int BUFFER = 4 * 1024 * 1024;

  private final Sockets sockets;
  private final @Nullable Credentials credentials;
  private final QuicClientCodecBuilder codec;
  private final boolean proves;

  private final ChannelGroup open = connections();

  /**
   * Each server and each dialed connection uses one of the threads.
   *
   * @param credentials prove this process's identity and verify its peers; {@code null} if
   *     identities are not checked
   * @throws UnsupportedOperationException if QUIC is not available on this platform
   */
  public QuicNetwork(int threads, ConnectionLimits limits, @Nullable Credentials credentials) {
    this(threads, limits, Sockets.best(), credentials);
  }

  QuicNetwork(
      int threads, ConnectionLimits limits, Sockets sockets, @Nullable Credentials credentials) {
    super("cutline-quic", threads, handlers(sockets), limits, credentials);
    this.sockets = sockets;
    this.proves = credentials != null;
    this.credentials = credentials;
    this.codec = QuicCodecs.client(tls(credentials, QuicTls::client));
  }

  private static Supplier<QuicSslContext> tls(
      @Nullable Credentials credentials, Function<@Nullable Credentials, QuicSslContext> maker) {
    if (credentials != null) {
      return credentials.current(() -> maker.apply(credentials));
    }
    QuicSslContext forAll = maker.apply(null);
    return () -> forAll;
  }

  private static IoHandlerFactory handlers(Sockets sockets) {
    if (!Quic.isAvailable()) {
      throw new UnsupportedOperationException(
          "QUIC is not available for "
              + System.getProperty("os.name")
              + " on "
              + System.getProperty("os.arch"),
          Quic.unavailabilityCause());
    }
    return sockets.handlers();
  }

  @Override
  public ChannelOrder order() {
    return ChannelOrder.NON_FIFO;
  }

  private Bootstrap bootstrap(EventLoopGroup by) {
    Bootstrap bootstrap =
        new Bootstrap()
            .group(by)
            .channel(sockets.datagrams)
            .option(ChannelOption.SO_RCVBUF, BUFFER)
            .option(ChannelOption.SO_SNDBUF, BUFFER);
    return sockets == Sockets.EPOLL
        ? bootstrap
            .option(EpollChannelOption.MAX_DATAGRAM_PAYLOAD_SIZE, MAX_DATAGRAM)
            .option(
                ChannelOption.RECVBUF_ALLOCATOR,
                new FixedRecvByteBufAllocator(DATAGRAMS_PER_CALL * MAX_DATAGRAM))
        : bootstrap;
  }

  private SegmentedDatagramPacketAllocator segments() {
    return sockets == Sockets.EPOLL
        ? EpollQuicUtils.newSegmentedAllocator(DATAGRAMS_PER_CALL)
        : SegmentedDatagramPacketAllocator.NONE;
  }

  @Override
  protected ChannelFuture bind(EventLoopGroup by, InetSocketAddress address, Admission admission) {
    DatagramFilter filter = new DatagramFilter();
    ChannelHandler codec =
        QuicCodecs.server(tls(credentials, QuicTls::server))
            .tokenHandler(new AddressTokens())
            .option(QuicChannelOption.SEGMENTED_DATAGRAM_PACKET_ALLOCATOR, segments())
            .handler(
                initializer((QuicChannel channel) -> {
                  String remote = text(channel.remoteSocketAddress());
                  if (admission.admits(channel, remote)) {
                    filter.admit(channel);
                    channel
                        .pipeline()
                        .addLast(
                            new AcceptedConnection(
                                channel,
                                remote,
                                admission,
                                proves,
                                sameUser(false, server(channel), channel::remoteSocketAddress)));
                  }
                }))
            .streamHandler(QuicCodecs.streams())
            .build();
    return bootstrap(by)
        .handler(
            initializer(socket ->
                socket.pipeline().addLast(filter, new FlushConsolidationHandler(256, true), codec)))
        .bind(address);
  }

  /**
   * Returns the address that the peer dialed. If the socket is bound to all addresses, the result
   * is a guess, which is right for peers on the same machine.
   */
  private static InetSocketAddress server(QuicChannel channel) {
    InetSocketAddress bound = (InetSocketAddress) channel.parent().localAddress();
    return bound.getAddress().isAnyLocalAddress()
            && channel.remoteSocketAddress() instanceof InetSocketAddress from
        ? new InetSocketAddress(from.getAddress(), bound.getPort())
        : bound;
  }

  /** Uses one socket per connection, so that the kernel reports at once if a server is gone. */
  @Override
  protected void connect(
      EventLoop by, InetSocketAddress address, String peer, Transport.Dialer dialer) {
    QuicDial dial = new QuicDial(peer, address.getAddress(), dialer, limits);
    bootstrap(by)
        .handler(
            initializer(socket -> {
              open.add(socket);
              socket
                  .pipeline()
                  .addLast(new FlushConsolidationHandler(256, true), codec.clone().build(), dial);
            }))
        .connect(address)
        .addListener((ChannelFuture connected) -> {
          if (connected.isSuccess()) {
            dial.connect(connected.channel(), connection(connected.channel(), dial, address));
          } else {
            dial.fail(connected.cause());
          }
        });
  }

  private QuicChannelBootstrap connection(
      Channel socket, QuicDial dial, InetSocketAddress address) {
    return QuicChannel.newBootstrap(socket)
        .handler(
            initializer((QuicChannel channel) -> {
              dialed.add(channel);
              channel
                  .pipeline()
                  .addLast(
                      dial.connection(
                          channel,
                          rejections,
                          proves,
                          sameUser(true, address, socket::localAddress)));
            }))
        .streamHandler(QuicCodecs.streams())
        .remoteAddress(address)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) limits.connect().toMillis())
        .option(QuicChannelOption.SEGMENTED_DATAGRAM_PACKET_ALLOCATOR, segments());
  }

  @Override
  public void close() {
    // Close the connections before their sockets, so that the peers are notified.
    dialed.close().awaitUninterruptibly();
    open.close().awaitUninterruptibly();
    super.close();
  }
}
