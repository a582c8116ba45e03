package cutline.grader.proxy;

import static cutline.grader.traffic.Route.CONTROLLER;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.grader.traffic.Round;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ProxyTest {

  @Test
  @Timeout(60)
  void unknownBytesArriveEvenJustBeforeAClose() throws IOException {
    InetAddress host = InetAddress.ofLiteral("127.0.0.1");
    try (ServerSocket server = new ServerSocket(0, 1, host);
        SocketChannel first = SocketChannel.open(server.getLocalSocketAddress());
        Socket branch = server.accept();
        Proxy proxy = new Proxy(Round.UNDISTURBED, Map.of("A", first), true, false)) {
      try (Socket controller = new Socket(host, proxy.port(CONTROLLER, "A"))) {
        controller.getOutputStream().write("{\"init\": 1}\n".getBytes(UTF_8));
      }
      assertThat(branch.getInputStream().readAllBytes())
          .asString(UTF_8)
          .isEqualTo("{\"init\": 1}\n");
    }
  }
}
