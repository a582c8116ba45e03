package cutline.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.netty.ConnectionLimits;
import cutline.netty.Rejection;
import cutline.netty.Rejections;
import cutline.runtime.contract.Dial;
import cutline.runtime.contract.End;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DialTest {

  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private final CapturedLog log = new CapturedLog();
  private final TcpNetwork network =
      new TcpNetwork(
          1,
          new ConnectionLimits(Duration.ofSeconds(2), Duration.ofMillis(300), 10, 10, 1 << 20),
          null);

  @AfterEach
  void close() {
    network.close();
    log.close();
  }

  private String failureToDial(InetSocketAddress address) {
    Dial dial = new Dial();
    network.dial(address, dial);
    String reason = dial.failure();
    assertThat(dial.answers()).isOne();
    assertThat(dial.isAbsent()).isEqualTo(reason.startsWith("nothing is listening"));
    return reason;
  }

  private String failureWhenAnswered(Answer answer) throws Exception {
    try (ServerSocket stranger = new ServerSocket(0, 1, LOOPBACK)) {
      Dial dial = new Dial();
      network.dial((InetSocketAddress) stranger.getLocalSocketAddress(), dial);
      try (Socket socket = stranger.accept()) {
        assertThat(socket.getInputStream().readNBytes(5)).isEqualTo(RawPeer.PREFACE);
        answer.to(socket);
        String reason = dial.failure();
        assertThat(dial.answers()).isOne();
        return reason.replace(":" + stranger.getLocalPort(), ":PORT");
      }
    }
  }

  private interface Answer {
    void to(Socket socket) throws IOException;
  }

  @Test
  void nothingIsListening() throws IOException {
    InetSocketAddress free;
    try (ServerSocket socket = new ServerSocket(0, 1, LOOPBACK)) {
      free = (InetSocketAddress) socket.getLocalSocketAddress();
    }
    assertThat(failureToDial(free))
        .isEqualTo("nothing is listening at 127.0.0.1:" + free.getPort());
  }

  @Test
  void noSuchHost() {
    assertThat(failureToDial(InetSocketAddress.createUnresolved("no-such-host.invalid", 9091)))
        .isEqualTo("host no-such-host.invalid is unknown");
  }

  @Test
  void aHostNameIsResolvedWhenDialing() throws IOException {
    try (EchoServer echo = new EchoServer(ConnectionLimits.DEFAULT)) {
      Dial dial = new Dial();
      int port = echo.address().getPort();
      network.dial(InetSocketAddress.createUnresolved("localhost", port), dial);
      dial.end().send("x");
      assertThat(dial.end().takeText()).isEqualTo("x");
      assertThat(dial.end().connection().remote()).isEqualTo("localhost:" + port);
    }
  }

  @Test
  void aPeerIsNamedByItsAddress() throws IOException {
    try (EchoServer echo = new EchoServer(ConnectionLimits.DEFAULT)) {
      Dial dial = new Dial();
      network.transport(Map.of("B", echo.address())).dial("B", dial);
      assertThat(dial.end().connection().remote())
          .isEqualTo("127.0.0.1:" + echo.address().getPort());
    }
  }

  @Test
  void aWebServer() throws Exception {
    byte[] answer = "HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    assertThat(failureWhenAnswered(socket -> socket.getOutputStream().write(answer)))
        .isEqualTo("127.0.0.1:PORT: its first bytes are 485454502f312e31, so it is not Cutline");
    assertThat(network.rejected(Rejection.NOT_CUTLINE)).isOne();
  }

  @Test
  void anotherVersion() throws Exception {
    byte[] answer = {'C', 'U', 'T', 'L', 2};
    assertThat(failureWhenAnswered(socket -> socket.getOutputStream().write(answer)))
        .isEqualTo("127.0.0.1:PORT: it speaks version 2, but this process speaks version 4");
    assertThat(network.rejected(Rejection.VERSION)).isOne();
  }

  @Test
  void silence() throws Exception {
    assertThat(failureWhenAnswered(_ -> {}))
        .isEqualTo("127.0.0.1:PORT: no answer to the greeting within 300 ms");
    assertThat(network.rejected(Rejection.SILENCE)).isOne();
  }

  @Test
  void halfAGreeting() throws Exception {
    assertThat(failureWhenAnswered(socket -> socket.getOutputStream().write('C')))
        .contains("no answer to the greeting");
  }

  @Test
  void aPeerThatHangsUp() throws Exception {
    assertThat(failureWhenAnswered(Socket::close))
        .isEqualTo(
            "127.0.0.1:PORT closed the connection before sending a greeting:"
                + " it may be overloaded, or it may require a certificate (--tls)");
  }

  @Test
  void aPeerThatResets() throws Exception {
    assertThat(
            failureWhenAnswered(socket -> {
              socket.setSoLinger(true, 0);
              socket.close();
            }))
        .isEqualTo("127.0.0.1:PORT dropped the connection before sending a greeting");
  }

  @Test
  void aPeerThatMisbehavesAfterTheGreetingIsRejected() throws Exception {
    try (ServerSocket stranger = new ServerSocket(0, 1, LOOPBACK)) {
      Dial dial = new Dial();
      network.dial((InetSocketAddress) stranger.getLocalSocketAddress(), dial);
      try (Socket socket = stranger.accept()) {
        socket.getOutputStream().write(RawPeer.PREFACE);
        socket.getOutputStream().write(new byte[] {1, 'x', 0});
        assertThat(dial.end().takeText()).isEqualTo("x");
        dial.end().awaitClosed();
        assertThat(network.rejected(Rejection.PROTOCOL)).isOne();
        assertThat(dial.end().broken()).isEmpty();
      }
    }
  }

  @Test
  void aConnectionToItselfFails() {
    InetSocketAddress same = new InetSocketAddress(LOOPBACK, 40_000);
    Dial dial = new Dial();
    DialHandshake handshake =
        new DialHandshake(
            "B at 127.0.0.1:40000",
            dial,
            ConnectionLimits.DEFAULT,
            new Rejections(System.getLogger("test")));
    EmbeddedChannel channel =
        new EmbeddedChannel(handshake) {
          @Override
          protected SocketAddress localAddress0() {
            return same;
          }

          @Override
          protected SocketAddress remoteAddress0() {
            return same;
          }
        };
    assertThat(dial.failure()).isEqualTo("nothing is listening at B at 127.0.0.1:40000");
    assertThat(channel.isOpen()).isFalse();
    assertThat(dial.answers()).isOne();
  }

  @Test
  void dialingOnAClosedNetwork() {
    network.close();
    assertThat(failureToDial(new InetSocketAddress(LOOPBACK, 9)))
        .isEqualTo("this network is closed");
  }

  @Test
  void closingTheNetworkEndsDials() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 1, LOOPBACK)) {
      Dial dial = new Dial();
      network.dial((InetSocketAddress) silent.getLocalSocketAddress(), dial);
      try (Socket socket = silent.accept()) {
        network.close();
        assertThat(dial.failure()).isNotBlank();
        await().atMost(End.TIMEOUT).until(() -> socket.getInputStream().readNBytes(6).length < 6);
      }
      assertThat(dial.answers()).isOne();
    }
  }

  @Test
  void theNetworkMayCloseDuringNameResolution() {
    try (CapturedLog netty = new CapturedLog("io.netty")) {
      for (int i = 0; i < 300; i++) {
        Dial dial = new Dial();
        try (TcpNetwork brief = new TcpNetwork(1, ConnectionLimits.DEFAULT, null)) {
          brief.dial(new InetSocketAddress(LOOPBACK, 9), dial);
        }
        assertThat(dial.failure()).isNotBlank();
        assertThat(dial.answers()).isOne();
      }
      assertThat(netty.lines()).isEmpty();
    }
  }
}
