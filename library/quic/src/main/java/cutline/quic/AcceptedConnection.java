package cutline.quic;

import cutline.netty.Admission;
import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.quic.QuicChannel;

/**
 * The server's end of a QUIC connection. It is handed to the process once the dialer has sent
 * {@link Control.Open}.
 */
final class AcceptedConnection extends QuicConnection {

  private final Admission admission;
  private boolean opened;

  AcceptedConnection(
      QuicChannel channel,
      String remote,
      Admission admission,
      boolean proves,
      ChannelHandler first) {
    super(
        channel,
        remote,
        admission.limits,
        admission.rejections,
        admission.probation(channel, remote),
        proves,
        first);
    this.admission = admission;
  }

  @Override
  void handle(Control message) {
    if (opened) {
      super.handle(message);
    } else if (message instanceof Control.Open) {

      opened = true;
      sendControl(new Control.Opened());
      startHeartbeat(this::isPaused); // Unread data may block the dialer's heartbeat.
      receive(admission.acceptor::accepted);
    } else {
      throw new CorruptedFrameException("its first control message is not Open");
    }
  }
}
