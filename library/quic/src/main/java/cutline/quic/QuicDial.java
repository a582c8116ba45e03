package cutline.quic;

import cutline.netty.ConnectionLimits;
import cutline.netty.OwnFault;
import cutline.netty.Rejections;
import cutline.runtime.network.DialFailure;
import cutline.runtime.network.Transport;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicChannelBootstrap;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.net.NoRouteToHostException;
import java.net.PortUnreachableException;
import java.nio.channels.ClosedChannelException;
import javax.net.ssl.SSLException;

/** One attempt to connect over QUIC. If it fails, this class tells the dialer why. */
@SuppressWarnings("FutureReturnValueIgnored")
final class QuicDial extends ChannelInboundHandlerAdapter {

  private final String peer;
  private final InetAddress address;
  private final Transport.Dialer dialer;
  private final ConnectionLimits limits;

  /**
   * Whether the attempt to connect has ended. If it has succeeded, {@link DialedConnection} reports
   * any later failure.
   */
  private boolean answered;

  QuicDial(String peer, InetAddress address, Transport.Dialer dialer, ConnectionLimits limits) {
    this.peer = peer;
    this.address = address;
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
            connected.getNow().closeFuture().addListener(_ -> socket.close());
            connected.getNow().pipeline().get(DialedConnection.class).begin();
          } else {
            fail(connected.cause());
            socket.close();
          }
        });
  }

  private DialFailure whyNot(Throwable cause) {
    return switch (cause) {
      case PortUnreachableException _ -> DialFailure.absent("nothing is listening at " + peer);
      case ConnectTimeoutException _ ->
          DialFailure.of(
              peer
                  + " did not answer within "
                  + limits.connect().toMillis()
                  + " ms"
                  + addressAdvice());
      case NoRouteToHostException _ ->
          DialFailure.of(
              "there is no route to "
                  + peer
                  + " (is its machine off, or has its address changed?)");
      case ClosedChannelException _ ->
          DialFailure.of(
              peer
                  + " closed the connection before answering (does it run another version of Cutline?)");
      case SSLException _ -> DialFailure.of(peer + ": " + QuicTls.UNTRUSTED);
      default -> DialFailure.of("cannot reach " + peer + ": " + cause.getMessage());
    };
  }

  /**
   * A socket that listens on all addresses answers from its machine's first address. If we have
   * dialed another one, the answer doesn't reach us.
   */
  private String addressAdvice() {
    if (address.equals(InetAddress.getLoopbackAddress())) {
      return "";
    }
    return address.isLoopbackAddress()
        ? " (that is %s here; over UDP, list the machine's IP address instead)"
            .formatted(address.getHostAddress())
        : " (if that is its machine's second address, it must listen only there: for a ./branch or ./client, add --bind %s)"
            .formatted(address.getHostAddress());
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
