package cutline.tcp;

import cutline.netty.Admission;
import cutline.netty.Credentials;
import cutline.netty.OwnFault;
import cutline.netty.Rejection;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;

/**
 * The server's side of the handshake: answers the dialer's greeting, and hands the connection to
 * the process.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class AcceptHandshake extends Handshake {

  private final Admission admission;
  private final Runnable proven;

  AcceptHandshake(Channel channel, String remote, Admission admission) {
    super(remote, admission.limits, admission.rejections);
    this.admission = admission;
    this.proven = admission.probation(channel, remote);
  }

  @Override
  void agreed(ChannelHandlerContext context) {
    if (context.pipeline().get(TlsOnly.class) != null) {
      context.pipeline().remove(TlsOnly.class);
    }
    greet(context);
    receive(context, proven, admission.acceptor::accepted);
  }

  @Override
  void rejected(ChannelHandlerContext context, Rejection reason, String why) {
    if (reason == Rejection.VERSION) {
      // Greet the peer even though its version differs, so that the peer can report both versions.
      greet(context);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    String unproven = Credentials.failure(cause);
    if (unproven == null) {
      OwnFault.logUnlessNetwork(remote, cause);
    } else {
      rejections.count(remote, Rejection.UNPROVEN, unproven);
    }
    context.close();
  }
}
