package cutline.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import cutline.netty.ConnectionLimits;
import cutline.netty.NettyServer;
import cutline.netty.Sockets;
import cutline.runtime.contract.Dial;
import cutline.runtime.contract.End;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TcpServerTest {

  private static InetSocketAddress at(String host, int port) {
    return new InetSocketAddress(host, port);
  }

  /** On a busy machine, a loop takes so long that a connection can't wait for many loops. */
  @ParameterizedTest
  @EnumSource(Sockets.class)
  void oneLoopAcceptsManyWaitingConnections(Sockets sockets) throws Exception {
    Queue<Socket> waiting = new ConcurrentLinkedQueue<>();
    try (TcpNetwork network = new TcpNetwork(1, ConnectionLimits.DEFAULT, sockets, null);
        NettyServer server = network.listen(at("127.0.0.1", 0), End::new)) {
      ScheduledExecutorService loop = network.executor();
      CompletableFuture<Integer> inNextLoop = new CompletableFuture<>();
      loop.submit(
              () -> {
                for (int i = 0; i < 40; i++) {
                  waiting.add(
                      new Socket(server.address().getAddress(), server.address().getPort()));
                }
                var _ =
                    loop.schedule(
                        () -> inNextLoop.complete(server.connections()), 0, TimeUnit.SECONDS);
                return null;
              })
          .get();
      assertThat(inNextLoop.get()).isGreaterThan(16);
    } finally {
      for (Socket socket : waiting) {
        socket.close();
      }
    }
  }

  @ParameterizedTest
  @EnumSource(Sockets.class)
  void theErrorSaysThatAPortIsTaken(Sockets sockets) throws IOException {
    try (TcpNetwork network = new TcpNetwork(1, ConnectionLimits.DEFAULT, sockets, null);
        NettyServer server = network.listen(at("127.0.0.1", 0), End::new)) {
      int port = server.address().getPort();
      assertThatThrownBy(() -> network.listen(at("127.0.0.1", port), End::new))
          .isInstanceOf(IOException.class)
          .hasMessage("port " + port + " on 127.0.0.1 is taken");
    }
  }

  @ParameterizedTest
  @EnumSource(Sockets.class)
  void theErrorSaysThatAnAddressBelongsToAnotherMachine(Sockets sockets) {
    try (TcpNetwork network = new TcpNetwork(1, ConnectionLimits.DEFAULT, sockets, null)) {
      assertThatThrownBy(() -> network.listen(at("192.0.2.1", 0), End::new))
          .isInstanceOf(IOException.class)
          .hasMessage("192.0.2.1 is not an address of this machine");
    }
  }

  @ParameterizedTest
  @EnumSource(Sockets.class)
  void theErrorSaysThatAHostIsUnknown(Sockets sockets) {
    InetSocketAddress unknown = InetSocketAddress.createUnresolved("no-such-host.invalid", 0);
    try (TcpNetwork network = new TcpNetwork(1, ConnectionLimits.DEFAULT, sockets, null)) {
      assertThatThrownBy(() -> network.listen(unknown, End::new))
          .isInstanceOf(IOException.class)
          .hasMessage("host no-such-host.invalid is unknown");
    }
  }

  @ParameterizedTest
  @EnumSource(Sockets.class)
  void closingAServerClosesOnlyItsOwnConnections(Sockets sockets) throws IOException {
    try (TcpNetwork network = new TcpNetwork(1, ConnectionLimits.DEFAULT, sockets, null);
        EchoServer other = new EchoServer(ConnectionLimits.DEFAULT)) {
      NettyServer server = network.listen(at("127.0.0.1", 0), End::new);
      Dial here = new Dial();
      network.dial(server.address(), here);
      Dial there = new Dial();
      network.dial(other.address(), there);
      here.end();

      server.close();
      here.end().awaitClosed();
      assertThat(server.connections()).isZero();
      there.end().send("x");
      assertThat(there.end().takeText()).isEqualTo("x");

      InetSocketAddress again = server.address();
      network.listen(again, End::new).close();
    }
  }

  @ParameterizedTest
  @EnumSource(Sockets.class)
  void closingTheNetworkClosesEverything(Sockets sockets) throws IOException {
    TcpNetwork network = new TcpNetwork(2, ConnectionLimits.DEFAULT, sockets, null);
    End[] accepted = new End[1];
    NettyServer server =
        network.listen(
            at("127.0.0.1", 0), connection -> accepted[0] = new EchoServer.Echo(connection));
    Dial dial = new Dial();
    network.dial(server.address(), dial);
    dial.end().send("x");
    dial.end().take();

    network.close();
    assertThat(dial.end().closedCalls()).isOne();
    assertThat(accepted[0].closedCalls()).isOne();
    assertThat(accepted[0].broken()).isEmpty();
    dial.end().send("nothing happens");
    dial.end().connection().close();
    server.close();
    network.close();
  }

  @ParameterizedTest
  @EnumSource(Sockets.class)
  void theServerCountsAcceptedConnections(Sockets sockets) throws IOException {
    try (TcpNetwork network = new TcpNetwork(1, ConnectionLimits.DEFAULT, sockets, null);
        NettyServer server =
            network.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), End::new)) {
      for (int i = 0; i < 3; i++) {
        try (RawPeer peer = RawPeer.greeted(server.address())) {
          assertThat(server.connections()).isOne();
          peer.hangUp();
        }
        await().atMost(End.TIMEOUT).until(() -> server.connections() == 0);
      }
      assertThat(server.accepted()).isEqualTo(3);
    }
  }
}
