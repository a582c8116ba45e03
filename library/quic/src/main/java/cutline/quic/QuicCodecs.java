package cutline.quic;

import cutline.netty.NettyNetwork;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.codec.quic.QuicClientCodecBuilder;
import io.netty.handler.codec.quic.QuicCodecBuilder;
import io.netty.handler.codec.quic.QuicServerCodecBuilder;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamType;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Configures Netty's QUIC codecs with the limits that both ends use, and sets up each incoming
 * stream.
 */
final class QuicCodecs {

  private static final int STREAM_BYTES = 128 * 1024;

  private static final int CONNECTION_BYTES = 1024 * 1024;

  private static final int STREAMS = 1024;

  /**
   * The maximum size of a datagram, in bytes. Every path that supports QUIC carries this size. A
   * larger size that works at first may stop working, for example when a VPN comes up.
   */
  private static final int DATAGRAM = 1_200;

  private QuicCodecs() {}

  /** Calls {@code tls} for each connection, so that new certificates are used without a restart. */
  static QuicServerCodecBuilder server(Supplier<QuicSslContext> tls) {
    return common(new QuicServerCodecBuilder(), tls).initialMaxStreamsBidirectional(1);
  }

  static QuicClientCodecBuilder client(Supplier<QuicSslContext> tls) {
    return common(new QuicClientCodecBuilder(), tls);
  }

  private static <B extends QuicCodecBuilder<B>> B common(B builder, Supplier<QuicSslContext> tls) {
    return builder
        .sslEngineProvider(channel -> tls.get().newEngine(channel.alloc()))
        .maxIdleTimeout(QuicNetwork.IDLE.toMillis(), TimeUnit.MILLISECONDS)
        .maxSendUdpPayloadSize(DATAGRAM)
        .initialMaxData(CONNECTION_BYTES)
        .initialMaxStreamDataBidirectionalLocal(STREAM_BYTES)
        .initialMaxStreamDataBidirectionalRemote(STREAM_BYTES)
        .initialMaxStreamDataUnidirectional(STREAM_BYTES)
        .initialMaxStreamsUnidirectional(STREAMS)
        .activeMigration(false);
  }

  static ChannelInitializer<QuicStreamChannel> streams() {
    return NettyNetwork.initializer(stream -> {
      QuicConnection connection = stream.parent().pipeline().get(QuicConnection.class);
      if (stream.type() == QuicStreamType.BIDIRECTIONAL) {
        connection.control(stream);
        stream.pipeline().addLast(connection.controlStream());
      } else {
        connection.arrives(stream);
        stream.config().setReadFrames(true);
        stream.pipeline().addLast(new FrameStream(connection));
      }
    });
  }
}
