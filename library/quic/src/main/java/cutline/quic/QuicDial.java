package cutline.quic;

import cutline.netty.ConnectionLimits;
import cutline.netty.OwnFault;
import cutline.netty.Rejections;
import cutline.runtime.Transport;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicChannelBootstrap;
import io.netty.util.concurrent.Future;
import java.net.PortUnreachableException;
import java.nio.channels.ClosedChannelException;

@SuppressWarnings("FutureReturnValueIgnored")
final class QuicDial extends ChannelInboundHandlerAdapter {

  private final String peer;
  private final Transport.Dialer dialer;
  private final ConnectionLimits limits;

  /**
   * Whether the attempt to connect has ended. If it has succeeded, {@link DialedConnection} reports
   * any later failure.
   */
  private boolean answered;

  QuicDial(String peer, Transport.Dialer dialer, ConnectionLimits limits) {
    this.peer = peer;
    this.dialer = dialer;
    this.limits = limits;
  }

  DialedConnection connection(
      QuicChannel channel, Rejections rejections, boolean proves, ChannelHandler first) {
    return new DialedConnection(channel, peer, dialer, limits, rejections, proves, first);
  }

  void connect(Channel socket, QuicChannelBootstrap connection) {
    connection
        .connect()
        .addListener((Future<QuicChannel> connected) -> {
          if (connected.isSuccess()) {
            answered = true;
            connected.getNow().closeFuture().addListener(unused -> socket.close());
            connected.getNow().pipeline().get(DialedConnection.class).begin();
          } else {
            fail(connected.cause());
            socket.close();
          }
        });
  }

  private String whyNot(Throwable cause) {
    return switch (cause) {
      case PortUnreachableException unused -> "nothing is listening at " + peer;
      case ConnectTimeoutException unused ->
          peer + " did not answer within " + limits.connect().toMillis() + " ms";
      case ClosedChannelException unused -> peer + " closed the connection before answering";
      default -> "cannot reach " + peer + ": " + cause.getMessage();
    };
  }

  void fail(Throwable cause) {
    if (!answered) {
      answered = true;
      dialer.failed(whyNot(cause));
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    OwnFault.logUnlessNetwork(peer, cause);
    fail(cause);
    context.close();
  }
}
