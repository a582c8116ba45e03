package cutline.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.netty.ConnectionLimits;
import cutline.netty.NettyServer;
import cutline.netty.Rejection;
import cutline.runtime.contract.Dial;
import cutline.runtime.contract.End;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.network.Connection;
import cutline.runtime.network.Transport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/**
 * Runs an echo server with one well-behaved connection, to check that hostile peers don't disturb
 * others.
 */
final class EchoServer implements AutoCloseable {

  private final CapturedLog log = new CapturedLog();
  private final TcpNetwork network;
  private final NettyServer server;
  private final List<End> accepted = new CopyOnWriteArrayList<>();
  private final End good;

  EchoServer(ConnectionLimits limits) throws IOException {
    this(limits, Echo::new);
  }

  EchoServer(ConnectionLimits limits, Function<Connection, ? extends End> ends) throws IOException {
    network = new TcpNetwork(1, limits, null);
    Transport.Acceptor acceptor =
        connection -> {
          End end = ends.apply(connection);
          accepted.add(end);
          return end;
        };
    server = network.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), acceptor);
    good = dial();
    assertGoodConnectionWorks();
  }

  static class Echo extends End {

    Echo(Connection connection) {
      super(connection);
    }

    @Override
    public void received(byte[] frame) throws MalformedException {
      super.received(frame);
      connection().send(List.of(frame));
    }
  }

  InetSocketAddress address() {
    return server.address();
  }

  NettyServer server() {
    return server;
  }

  TcpNetwork network() {
    return network;
  }

  CapturedLog log() {
    return log;
  }

  End dial() {
    Dial dial = new Dial();
    network.dial(server.address(), dial);
    return dial.end();
  }

  /** Returns the server's end of each connection, beginning with the well-behaved one. */
  List<End> accepted() {
    return accepted;
  }

  End other() {
    await().atMost(End.TIMEOUT).until(() -> accepted.size() > 1);
    return accepted.get(1);
  }

  void assertGoodConnectionWorks() {
    good.send("still here");
    assertThat(good.takeText()).isEqualTo("still here");
  }

  void assertRejected(Rejection reason, String why) {
    await().atMost(End.TIMEOUT).until(() -> server.rejected(reason) > 0);
    for (Rejection each : Rejection.values()) {
      assertThat(server.rejected(each)).as(each.name()).isEqualTo(each == reason ? 1 : 0);
    }
    assertThat(log.warnings()).hasSize(1).first().asString().contains(why).contains("127.0.0.1:");
    assertThat(log.bugs()).isEmpty();
  }

  @Override
  public void close() {
    network.close();
    log.close();
    for (End end : accepted) {
      assertThat(end.broken()).isEmpty();
    }
    assertThat(good.broken()).isEmpty();
  }
}
