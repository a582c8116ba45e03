package cutline.quic;

import cutline.netty.ConnectionLimits;
import cutline.netty.Rejection;
import cutline.netty.Rejections;
import cutline.runtime.network.DialFailure;
import cutline.runtime.network.Transport;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamType;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The dialer's end of a QUIC connection. It is handed to the process once the server has answered
 * with {@link Control.Opened}.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class DialedConnection extends QuicConnection {

  private final Duration timeout;
  private final Rejections rejections;
  private Transport.@Nullable Dialer dialer;
  private @Nullable Future<?> deadline;

  DialedConnection(
      QuicChannel channel,
      String remote,
      Transport.Dialer dialer,
      ConnectionLimits limits,
      Rejections rejections,
      boolean proves,
      ChannelHandler first) {
    super(channel, remote, limits, rejections, () -> {}, proves, first);
    this.timeout = limits.greetingTimeout(dialer);
    this.rejections = rejections;
    this.dialer = dialer;
  }

  void begin() {
    Future<QuicStreamChannel> stream =
        channel.createStream(QuicStreamType.BIDIRECTIONAL, controlStream());
    if (!stream.isSuccess()) {
      fail("it allows no streams");
      channel.close();
      return;
    }
    control(stream.getNow());
    String why = "no answer within " + timeout.toMillis() + " ms";
    deadline =
        channel.eventLoop().schedule(() -> tooSilent(why), timeout.toNanos(), TimeUnit.NANOSECONDS);
    sendControl(new Control.Open());
    startHeartbeat(() -> true);
  }

  private void tooSilent(String why) {
    rejections.count(remote(), Rejection.SILENCE, why);
    fail(why);
    channel.close();
  }

  @Override
  void handle(Control message) {
    Transport.Dialer waiting = dialer;
    if (waiting == null) {
      super.handle(message);
      return;
    }
    if (!(message instanceof Control.Opened)) {
      throw new CorruptedFrameException("it sent a message before accepting the connection");
    }
    dialer = null;
    cancel(deadline);
    receive(waiting::connected);
  }

  void fail(String why) {
    Transport.Dialer waiting = dialer;
    if (waiting != null) {
      dialer = null;
      cancel(deadline);
      waiting.failed(DialFailure.of(remote() + ": " + why));
    }
  }

  private static void cancel(@Nullable Future<?> timer) {
    if (timer != null) {
      timer.cancel(false);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    String closed = "it closed the connection";
    if (!proves) {
      closed += ": it may require a certificate (--tls)";
    }
    fail(channel.isTimedOut() ? "it stopped responding" : closed);
    super.channelInactive(context);
  }
}
