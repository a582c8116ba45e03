package cutline.runtime.node;

import cutline.runtime.channel.WireMessages;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.network.Transport;
import cutline.runtime.wire.Frame;
import org.jspecify.annotations.Nullable;

/** Waits for the first frame on a connection, which determines who handles the connection. */
final class FirstFrame implements Transport.Receiver {

  interface Choice {

    /** Returns the receiver for all frames; {@code null} if the connection was refused. */
    Transport.@Nullable Receiver by(Frame first) throws MalformedException;
  }

  private final Choice choice;
  private Transport.@Nullable Receiver successor;

  FirstFrame(Choice choice) {
    this.choice = choice;
  }

  @Override
  public void received(byte[] frame) throws MalformedException {
    if (successor == null) {
      successor = choice.by(WireMessages.parse(frame));
    }
    if (successor != null) {
      successor.received(frame);
    }
  }

  @Override
  public void batchEnd() {
    if (successor != null) {
      successor.batchEnd();
    }
  }

  @Override
  public void closed() {
    if (successor != null) {
      successor.closed();
    }
  }
}
