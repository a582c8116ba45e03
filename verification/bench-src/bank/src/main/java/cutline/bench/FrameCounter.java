package cutline.bench;

import cutline.runtime.encoding.MalformedException;
import cutline.runtime.network.Connection;
import cutline.runtime.network.DialFailure;
import cutline.runtime.network.Transport;
import java.util.concurrent.atomic.LongAdder;

/** Counts the frames that branches receive from each other. */
final class FrameCounter {

  final LongAdder count = new LongAdder();

  Transport counting(Transport transport) {
    return (peer, dialer) ->
        transport.dial(
            peer,
            new Transport.Dialer() {
              @Override
              public Transport.Receiver connected(Connection connection) {
                return counting(dialer.connected(connection));
              }

              @Override
              public void failed(DialFailure failure) {
                dialer.failed(failure);
              }
            });
  }

  Transport.Receiver counting(Transport.Receiver receiver) {
    return new Transport.Receiver() {
      @Override
      public void received(byte[] frame) throws MalformedException {
        count.increment();
        receiver.received(frame);
      }

      @Override
      public void batchEnd() {
        receiver.batchEnd();
      }

      @Override
      public void closed() {
        receiver.closed();
      }
    };
  }
}
