package cutline.cli.controller;

import cutline.operations.TransportProtocol;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.network.Connection;
import cutline.runtime.network.DialFailure;
import cutline.runtime.network.Network;
import cutline.runtime.network.Transport;
import cutline.runtime.wire.Frame;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Stands in front of branches on TCP, and records every frame as a Protocol Buffer. */
final class Wiretap implements AutoCloseable {

  /** A frame that was sent to or from {@code branch}, which accepted the connection. */
  record Seen(int connection, String branch, boolean isToBranch, Frame frame, long nanos) {}

  final Queue<Seen> seen = new ConcurrentLinkedQueue<>();

  /** Returns the frame to pass on, or {@code null} to drop it. */
  volatile Function<Seen, @Nullable Frame> filter = Seen::frame;

  private final Network network;
  private final AtomicInteger connections = new AtomicInteger();

  Wiretap() throws Exception {
    network = TransportProtocol.TCP.open();
  }

  /** Returns a port that leads to the branch's own. */
  int before(String branch, int port) throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    Transport.Acceptor acceptor =
        caller -> {
          int number = connections.incrementAndGet();
          Direction in =
              new Direction(frame -> new Seen(number, branch, true, frame, System.nanoTime()));
          Direction out =
              new Direction(frame -> new Seen(number, branch, false, frame, System.nanoTime()));
          out.open(caller);
          network.dial(
              new InetSocketAddress(loopback, port),
              new Transport.Dialer() {
                @Override
                public Transport.Receiver connected(Connection callee) {
                  in.open(callee);
                  return out;
                }

                @Override
                public void failed(DialFailure failure) {
                  caller.close();
                }
              });
          return in;
        };
    return network.listen(new InetSocketAddress(loopback, 0), acceptor).address().getPort();
  }

  private final class Direction implements Transport.Receiver {
    private final Function<Frame, Seen> label;
    private final List<byte[]> early = new ArrayList<>();
    private @Nullable Connection onward;

    Direction(Function<Frame, Seen> label) {
      this.label = label;
    }

    synchronized void open(Connection connection) {
      onward = connection;
      early.forEach(frame -> connection.send(List.of(frame)));
    }

    @Override
    public synchronized void received(byte[] bytes) throws MalformedException {
      Seen arrived = label.apply(Untrusted.parse(Frame.parser(), bytes));
      seen.add(arrived);
      Frame passed = filter.apply(arrived);
      if (passed != null && onward != null) {
        onward.send(List.of(passed.toByteArray()));
      } else if (passed != null) {
        early.add(passed.toByteArray());
      }
    }

    @Override
    public synchronized void closed() {
      if (onward != null) {
        onward.close();
      }
    }
  }

  @Override
  public void close() {
    network.close();
  }
}
