package cutline.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.netty.Credentials;
import cutline.netty.NettyNetwork;
import cutline.netty.NettyServer;
import cutline.netty.Rejection;
import cutline.netty.contract.ProofContract;
import cutline.runtime.contract.Dial;
import cutline.runtime.contract.End;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class TcpProofTest extends ProofContract {

  @Override
  protected NettyNetwork network(@Nullable Credentials credentials) {
    return new TcpNetwork(1, LIMITS, credentials);
  }

  @Test
  void theReasonSaysThatThePeerMayNotUseTls() throws Exception {
    assertThat(dial(of("B"), "A", listen(null)).failure()).endsWith("it may not use TLS");
  }

  @Test
  void replayedBytesAreRejected() throws Exception {
    NettyServer server = listen("B");
    byte[] heard = overhear(server.address());
    accepted();
    for (int length : new int[] {heard.length, heard.length - 20, heard.length / 2, 3}) {
      try (Socket replay = new Socket(server.address().getAddress(), server.address().getPort())) {
        replay.getOutputStream().write(Arrays.copyOf(heard, length));
        if (length == heard.length) {
          // Wait until the server has closed the connection.
          replay.getInputStream().transferTo(new ByteArrayOutputStream());
        }
      }
    }
    await().atMost(End.TIMEOUT).until(() -> server.connections() == 0);
    assertThat(server.accepted()).isEqualTo(5);
    assertThat(server.rejected(Rejection.UNPROVEN)).isPositive();
    dial(of("A"), "B", server).end().send("at last");
    assertThat(accepted().takeText()).isEqualTo("at last");
  }

  /**
   * Forwards a connection from A to B in which A sends one frame, and returns all bytes that A has
   * sent.
   */
  private byte[] overhear(InetSocketAddress target) throws Exception {
    ByteArrayOutputStream heard = new ByteArrayOutputStream();
    try (ServerSocket ear = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Dial dial = new Dial();
      of("A")
          .transport(Map.of("B", (InetSocketAddress) ear.getLocalSocketAddress()))
          .dial("B", dial);
      try (Socket near = ear.accept();
          Socket far = new Socket(target.getAddress(), target.getPort())) {
        Thread back = Thread.ofVirtual().start(() -> copy(far, near));
        Thread.ofVirtual()
            .start(() -> {
              dial.end().send("secret");
              dial.end().connection().close();
            });
        InputStream in = near.getInputStream();
        byte[] some = new byte[4_096];
        for (int count = in.read(some); count > 0; count = in.read(some)) {
          heard.write(some, 0, count);
          far.getOutputStream().write(some, 0, count);
        }
        far.shutdownOutput();
        back.join();
      }
    }
    return heard.toByteArray();
  }

  private static void copy(Socket from, Socket to) {
    try {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException e) {
      // The connection has ended.
    }
  }

  @Test
  void theLimitForHandshakesDoesNotApplyToFrames() throws Exception {
    End end = dial(of("A"), "B", listen("B")).end();
    End other = accepted();
    String text = "x".repeat(50_000);
    for (int i = 0; i < 3; i++) {
      end.send(text);
      assertThat(other.takeText()).isEqualTo(text);
    }
  }
}
