package cutline.tcp;

import cutline.netty.ConnectionLimits;
import cutline.netty.Credentials;
import cutline.netty.OwnFault;
import cutline.netty.Rejection;
import cutline.netty.Rejections;
import cutline.runtime.network.DialFailure;
import cutline.runtime.network.Transport;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The dialer's side of the handshake: sends the first greeting, and reports a failure if no valid
 * answer arrives in time.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class DialHandshake extends Handshake {

  private final Transport.Dialer dialer;
  private boolean answered;
  private @Nullable Future<?> deadline;

  DialHandshake(
      String peer, Transport.Dialer dialer, ConnectionLimits limits, Rejections rejections) {
    super(peer, limits, rejections);
    this.dialer = dialer;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    Channel channel = context.channel();
    if (Objects.equals(channel.remoteAddress(), channel.localAddress())) {
      // If nothing is listening, the system may choose the dialed port as the local port, too. TCP
      // then connects the socket to itself.
      fail(DialFailure.absent("nothing is listening at " + remote));
      channel.close();
      return;
    }
    Duration timeout = limits.greetingTimeout(dialer);
    String why = "no answer to the greeting within " + timeout.toMillis() + " ms";
    deadline =
        context
            .executor()
            .schedule(
                () -> reject(context, Rejection.SILENCE, why),
                timeout.toNanos(),
                TimeUnit.NANOSECONDS);
    greet(context);
  }

  @Override
  void agreed(ChannelHandlerContext context) {
    answered = true;
    receive(context, () -> {}, dialer::connected);
  }

  @Override
  void rejected(ChannelHandlerContext context, Rejection reason, String why) {
    fail(remote + ": " + why);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    String why =
        context.pipeline().get(SslHandler.class) != null
            ? "not use TLS"
            : "require a certificate (--tls)";
    fail(
        "%s closed the connection before sending a greeting: it may be overloaded, or it may %s"
            .formatted(remote, why));
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    String unproven = Credentials.failure(cause);
    if (unproven == null) {
      OwnFault.logUnlessNetwork(remote, cause);
    }
    fail(
        unproven == null
            ? remote + " dropped the connection before sending a greeting"
            : "%s: no proof of identity: %s".formatted(remote, unproven));
    context.close();
  }

  @Override
  protected void handlerRemoved0(ChannelHandlerContext context) {
    if (deadline != null) {
      deadline.cancel(false);
    }
  }

  private void fail(String why) {
    fail(DialFailure.of(why));
  }

  void fail(DialFailure failure) {
    if (!answered) {
      answered = true;
      dialer.failed(failure);
    }
  }
}
