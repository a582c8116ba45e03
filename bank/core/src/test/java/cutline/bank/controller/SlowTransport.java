package cutline.bank.controller;

import cutline.runtime.encoding.MalformedException;
import cutline.runtime.network.Connection;
import cutline.runtime.network.DialFailure;
import cutline.runtime.network.Transport;
import java.util.ArrayDeque;
import java.util.Queue;

final class SlowTransport implements Transport {

  private interface Arrival {
    void deliver() throws MalformedException;
  }

  private final Transport transport;
  private final Queue<Arrival> held = new ArrayDeque<>();
  private boolean holds;

  SlowTransport(Transport transport) {
    this.transport = transport;
  }

  synchronized void hold() {
    holds = true;
  }

  synchronized void release() throws MalformedException {
    holds = false;
    for (Arrival each = held.poll(); each != null; each = held.poll()) {
      each.deliver();
    }
  }

  private synchronized void deliver(Arrival arrival) throws MalformedException {
    if (holds) {
      held.add(arrival);
    } else {
      arrival.deliver();
    }
  }

  @Override
  public void dial(String peer, Dialer dialer) {
    transport.dial(
        peer,
        new Dialer() {
          @Override
          public Receiver connected(Connection connection) {
            return new Late(dialer.connected(connection));
          }

          @Override
          public void failed(DialFailure failure) {
            dialer.failed(failure);
          }
        });
  }

  private final class Late implements Receiver {

    private final Receiver receiver;

    Late(Receiver receiver) {
      this.receiver = receiver;
    }

    @Override
    public void received(byte[] frame) throws MalformedException {
      deliver(() -> receiver.received(frame));
    }

    @Override
    public void batchEnd() {
      receiver.batchEnd();
    }

    @Override
    public void closed() {
      receiver.closed();
    }
  }
}
