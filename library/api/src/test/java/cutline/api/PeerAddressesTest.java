package cutline.api;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.core.ChannelOrder;
import cutline.netty.ConnectionLimits;
import cutline.runtime.memory.MemoryNetwork;
import cutline.runtime.network.Connection;
import cutline.runtime.network.DialFailure;
import cutline.runtime.network.Network;
import cutline.runtime.network.Transport;
import cutline.runtime.node.Endpoint;
import cutline.tcp.TcpNetwork;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerAddressesTest {

  private static final Duration NEVER = Duration.ofDays(1);

  /** This network never times out a process that doesn't answer. */
  @AutoClose
  private final Network network =
      new TcpNetwork(1, new ConnectionLimits(NEVER, NEVER, 16, 16, 1 << 20), null);

  private final List<String> addresses =
      Nodes.freePorts(3).stream().map(port -> "127.0.0.1:" + port).toList();
  private final List<InetSocketAddress> parsed =
      PeerAddresses.parse("B", String.join(",", addresses));
  private PeerAddresses transport =
      new PeerAddresses(network, Map.of("B", parsed), PeerAddresses::resolve);

  /** Finds B at every address, without a socket. */
  private final class OpenNetwork implements Network {
    final List<String> dialed = new CopyOnWriteArrayList<>();

    @Override
    public void dial(InetSocketAddress address, Transport.Dialer dialer) {
      dialed.add(address.getHostString());
      MemoryNetwork memory = new MemoryNetwork();
      memory.listen("B", Endpoint.forPeers());
      memory.transport("A").dial("B", dialer);
    }

    @Override
    public ChannelOrder order() {
      return ChannelOrder.FIFO;
    }

    @Override
    public Server listen(InetSocketAddress bind, Transport.Acceptor acceptor) {
      throw new UnsupportedOperationException();
    }

    @Override
    public ScheduledExecutorService executor() {
      return network.executor();
    }

    @Override
    public void close() {}
  }

  private void listen(int index) throws IOException {
    network.listen(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), parsed.get(index).getPort()),
        Endpoint.forPeers());
  }

  private String dial() {
    return dial(false).join();
  }

  private CompletableFuture<String> dial(boolean isProbe) {
    CompletableFuture<String> reached = new CompletableFuture<>();
    transport.dial(
        "B",
        new Transport.Dialer() {
          @Override
          public boolean isProbe() {
            return isProbe;
          }

          @Override
          public Transport.Receiver connected(Connection connection) {
            reached.complete(connection.remote());
            return Endpoint.forPeers().accepted(connection);
          }

          @Override
          public void failed(DialFailure failure) {
            reached.complete("none");
          }
        });
    return reached;
  }

  @Test
  void aDialTriesAllAddressesAndStartsAfterTheLastOneReached() throws IOException {
    assertThat(dial()).isEqualTo("none");
    listen(2);
    assertThat(List.of(dial(), dial())).containsOnly(addresses.get(2));
    listen(1);
    assertThat(List.of(dial(), dial())).containsExactly(addresses.get(1), addresses.get(2));
  }

  @Test
  void probesInBetweenKeepNoDialFromAnAddress() throws IOException {
    listen(0);
    assertThat(List.of(dial(), dial(true).join())).containsOnly(addresses.get(0));
    listen(1);
    assertThat(List.of(dial(), dial(true).join(), dial(), dial(true).join()))
        .containsExactly(addresses.get(1), addresses.get(1), addresses.get(0), addresses.get(0));
  }

  @Test
  void everyAddressOfANameIsDialed() throws IOException {
    transport =
        new PeerAddresses(network, Map.of("B", PeerAddresses.parse("B", "all:1")), _ -> parsed);
    listen(2);
    assertThat(dial()).isEqualTo(addresses.get(2));
    assertThat(transport.addresses("B")).isEqualTo(3);
  }

  /** A past winner starts after a new address, unless it has been forgotten. */
  @ParameterizedTest
  @CsvSource({"32, new", "33, host1"})
  void onlyTheLast32WinnersAreRemembered(int winners, String firstDialed) {
    OpenNetwork open = new OpenNetwork();
    List<InetSocketAddress> resolved = new ArrayList<>();
    transport =
        new PeerAddresses(
            open, Map.of("B", PeerAddresses.parse("B", "all:1")), _ -> List.copyOf(resolved));
    for (int host = 1; host <= winners; host++) {
      resolved.addAll(PeerAddresses.parse("B", "host" + host + ":1"));
      dial();
      resolved.clear();
    }
    open.dialed.clear();
    resolved.addAll(PeerAddresses.parse("B", "host1:1,new:1"));
    dial();
    assertThat(open.dialed).startsWith(firstDialed);
  }

  @Test
  void aDialThatWaitsForAFrozenProcessStillFindsItsSuccessor() throws Exception {
    try (var frozen =
        new ServerSocket(parsed.get(0).getPort(), 9, InetAddress.getLoopbackAddress())) {
      CompletableFuture<String> reached = dial(false);
      try (var _ = frozen.accept()) {
        listen(1);
        assertThat(reached.get()).isEqualTo(addresses.get(1));
        assertThat(dial()).isEqualTo(addresses.get(1));
      }
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX) // Other systems have only one loopback address.
  void aNodeListensOnTheHostThatIsListedWithItsPort() throws IOException {
    List<String> ports = Nodes.freePorts(2);
    String own = "127.0.0.1:%s,127.0.0.2:%s".formatted(ports.get(0), ports.get(1));
    int port = Integer.parseInt(ports.get(1));
    try (var _ =
            Cutline.node("C", new CutlineTest.Counter())
                .peers(Map.of("C", own))
                .listen(port)
                .codec(Codec.json(CutlineTest.Counter.State.class, Integer.class))
                .inMemory()
                .start();
        var socket = new Socket("127.0.0.2", port)) {
      assertThat(socket.isConnected()).isTrue();
    }
  }
}
