package cutline.api;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.netty.ConnectionLimits;
import cutline.runtime.Connection;
import cutline.runtime.DialFailure;
import cutline.runtime.Network;
import cutline.runtime.Transport;
import cutline.runtime.node.Endpoint;
import cutline.tcp.TcpNetwork;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class PeerAddressesTest {

  @AutoClose private final Network network = new TcpNetwork(1, ConnectionLimits.DEFAULT, null);
  private final List<String> addresses =
      Nodes.freePorts(3).stream().map(port -> "127.0.0.1:" + port).toList();
  private final List<InetSocketAddress> parsed =
      PeerAddresses.parse("B", String.join(",", addresses));
  private final PeerAddresses transport = new PeerAddresses(network, Map.of("B", parsed));

  private void listen(int index) throws IOException {
    network.listen(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), parsed.get(index).getPort()),
        Endpoint.forPeers());
  }

  private String dial() {
    return dial(false);
  }

  private String dial(boolean isQuestion) {
    CompletableFuture<String> reached = new CompletableFuture<>();
    transport.dial(
        "B",
        new Transport.Dialer() {
          @Override
          public boolean isQuestion() {
            return isQuestion;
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
    return reached.join();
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
  void questionsInBetweenKeepNoDialFromAnAddress() throws IOException {
    listen(0);
    listen(1);
    assertThat(List.of(dial(), dial(true), dial(), dial(true)))
        .containsExactly(addresses.get(0), addresses.get(0), addresses.get(1), addresses.get(1));
  }
}
