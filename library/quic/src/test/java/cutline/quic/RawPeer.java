package cutline.quic;

import cutline.netty.Sockets;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicClientCodecBuilder;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamType;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

final class RawPeer implements AutoCloseable {

  private final EventLoopGroup group =
      new MultiThreadIoEventLoopGroup(1, Sockets.best().handlers());
  private final AtomicInteger controlBytes = new AtomicInteger();
  private final CompletableFuture<Integer> controlBytesBeforeFrames = new CompletableFuture<>();
  private final Channel socket;
  private final QuicChannel channel;
  private final QuicStreamChannel control;

  private static Bootstrap bootstrap(EventLoopGroup group) {
    return new Bootstrap().group(group).channel(Sockets.best().datagrams);
  }

  /** Returns whether a client can connect with this application protocol (ALPN). */
  static boolean canConnect(InetSocketAddress server, String protocol) throws Exception {
    EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, Sockets.best().handlers());
    try {
      Channel socket =
          bootstrap(group)
              .handler(
                  new QuicClientCodecBuilder()
                      .sslContext(
                          QuicSslContextBuilder.forClient()
                              .trustManager(InsecureTrustManagerFactory.INSTANCE)
                              .applicationProtocols(protocol)
                              .build())
                      .build())
              .bind(0)
              .sync()
              .channel();
      return QuicChannel.newBootstrap(socket)
          .handler(new ChannelInboundHandlerAdapter())
          .remoteAddress(server)
          .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 1_000)
          .connect()
          .await()
          .isSuccess();
    } finally {
      group.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
    }
  }

  static QuicClientCodecBuilder codec() {
    QuicSslContext tls = QuicTls.client(null);
    return QuicCodecs.client(() -> tls);
  }

  RawPeer(InetSocketAddress server) throws Exception {
    this(server, codec());
  }

  RawPeer(InetSocketAddress server, QuicClientCodecBuilder settings) throws Exception {
    socket = bootstrap(group).handler(settings.build()).bind(0).sync().channel();
    channel =
        QuicChannel.newBootstrap(socket)
            .handler(new ChannelInboundHandlerAdapter())
            .streamHandler(
                new ChannelInboundHandlerAdapter() {
                  @Override
                  public boolean isSharable() {
                    return true;
                  }

                  @Override
                  public void channelRead(ChannelHandlerContext context, Object message) {
                    controlBytesBeforeFrames.complete(controlBytes.get());
                    ((ByteBuf) message).release();
                  }
                })
            .remoteAddress(server)
            .connect()
            .get(30, TimeUnit.SECONDS);
    control = open(QuicStreamType.BIDIRECTIONAL).get(30, TimeUnit.SECONDS);
  }

  private Future<QuicStreamChannel> open(QuicStreamType type) {
    return channel.createStream(
        type,
        new ChannelInboundHandlerAdapter() {
          @Override
          public void channelRead(ChannelHandlerContext context, Object message) {
            controlBytes.addAndGet(((ByteBuf) message).readableBytes());
            ((ByteBuf) message).release();
          }
        });
  }

  /**
   * Waits for the first stream with frames, and returns how many bytes had arrived on the control
   * stream by then.
   */
  int awaitControlBytesBeforeFrames() throws Exception {
    return controlBytesBeforeFrames.get(30, TimeUnit.SECONDS);
  }

  RawPeer sendControl(Control message) throws Exception {
    control.writeAndFlush(message.bytes(control.alloc())).await();
    return this;
  }

  RawPeer sendControl(byte... bytes) throws Exception {
    control.writeAndFlush(Unpooled.wrappedBuffer(bytes)).await();
    return this;
  }

  RawPeer endControl() throws Exception {
    control.shutdownOutput().await();
    return this;
  }

  /**
   * Sends bytes in a new stream. Does nothing if the connection is already closed.
   *
   * @param ends whether to end the stream after these bytes
   */
  RawPeer send(boolean ends, byte... bytes) throws Exception {
    Future<QuicStreamChannel> stream = open(QuicStreamType.UNIDIRECTIONAL).await();
    if (!(stream.cause() instanceof ClosedChannelException)) {
      stream
          .get()
          .writeAndFlush(new DefaultQuicStreamFrame(Unpooled.wrappedBuffer(bytes), ends))
          .await();
    }
    return this;
  }

  boolean isClosedInTime() throws InterruptedException {
    return channel.closeFuture().await(30, TimeUnit.SECONDS);
  }

  @Override
  public void close() {
    socket.close().awaitUninterruptibly();
    group.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
  }
}
