package cutline.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.netty.ConnectionLimits;
import cutline.netty.Rejection;
import cutline.runtime.contract.End;
import cutline.runtime.network.Connection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LimitsTest {

  private static final Duration LONG = Duration.ofMinutes(10);

  private static ConnectionLimits limits(Duration silence, int unproven, int connections) {
    return new ConnectionLimits(Duration.ofSeconds(2), silence, unproven, connections, 1 << 20);
  }

  @Test
  void silenceEndsAConnection() throws IOException {
    try (EchoServer echo = new EchoServer(limits(Duration.ofMillis(100), 10, 10));
        RawPeer peer = new RawPeer(echo.address())) {
      peer.awaitClosed();
      echo.assertRejected(Rejection.SILENCE, "no frame within 1200 ms");
      echo.assertGoodConnectionWorks();
    }
  }

  @Test
  void aGreetingAloneIsStillSilence() throws IOException {
    try (EchoServer echo = new EchoServer(limits(Duration.ofMillis(100), 10, 10));
        RawPeer peer = RawPeer.greeted(echo.address())) {
      peer.write((byte) 100, (byte) 'x');
      peer.awaitClosed();
      echo.assertRejected(Rejection.SILENCE, "no frame");
      echo.assertGoodConnectionWorks();
      echo.other().awaitClosed();
      assertThat(echo.other().received()).isZero();
    }
  }

  @Test
  void aLateConnectionStaysUntilAnotherNeedsItsPlace() throws IOException {
    Duration silence = Duration.ofSeconds(3);
    try (EchoServer echo = new EchoServer(limits(silence, 2, 10));
        RawPeer trickler = RawPeer.greeted(echo.address());
        RawPeer slow = RawPeer.greeted(echo.address())) {
      await().pollDelay(silence).until(() -> true);
      trickler.write((byte) 100, (byte) 'x');
      try (RawPeer _ = RawPeer.greeted(echo.address())) {
        trickler.awaitClosed();
      }
      echo.assertRejected(Rejection.SILENCE, "no frame within 3000 ms");
      slow.write((byte) 1, (byte) 'x');
      assertThat(slow.read(2)).hasSize(2);
    }
  }

  @Test
  void fewConnectionsMayBeWaitingForTheirFirstFrame() throws IOException {
    try (EchoServer echo = new EchoServer(limits(LONG, 2, 10));
        RawPeer first = RawPeer.greeted(echo.address());
        RawPeer second = new RawPeer(echo.address())) {
      await().atMost(End.TIMEOUT).until(() -> echo.server().connections() == 3);
      try (RawPeer third = new RawPeer(echo.address())) {
        third.awaitClosed();
      }
      echo.assertRejected(Rejection.CROWDED, "2 connections have not delivered");
      echo.assertGoodConnectionWorks();

      // The limit applies to peers that haven't sent a frame yet. So when a peer sends a frame or
      // disconnects, another peer can connect.
      first.write((byte) 1, (byte) 'x');
      first.read(2);
      try (RawPeer third = RawPeer.greeted(echo.address())) {
        second.hangUp();
        await().atMost(End.TIMEOUT).until(() -> echo.server().connections() == 3);
        third.write((byte) 1, (byte) 'x');
        assertThat(third.read(2)).hasSize(2);
      }
      assertThat(echo.server().rejected(Rejection.CROWDED)).isOne();
    }
  }

  @Test
  void theNumberOfConnectionsIsLimited() throws IOException {
    try (EchoServer echo = new EchoServer(limits(LONG, 10, 3))) {
      List<End> ends = new ArrayList<>();
      for (int i = 0; i < 2; i++) {
        End end = echo.dial();
        end.send("x");
        end.take();
        ends.add(end);
      }
      try (RawPeer peer = new RawPeer(echo.address())) {
        peer.awaitClosed();
      }
      echo.assertRejected(Rejection.FULL, "3 connections are open");
      echo.assertGoodConnectionWorks();

      ends.getFirst().connection().close();
      await().atMost(End.TIMEOUT).until(() -> echo.server().connections() == 2);
      End end = echo.dial();
      end.send("x");
      assertThat(end.takeText()).isEqualTo("x");
    }
  }

  @Test
  void aPeerThatDoesNotReadIsCutOffAndBufferingForItIsLimited() throws IOException {
    try (EchoServer echo = new EchoServer(limits(LONG, 10, 10));
        RawPeer peer = RawPeer.greeted(echo.address())) {
      Connection connection = echo.other().connection();
      List<byte[]> frame = List.of(new byte[Connection.MAX_FRAME]);
      long max = MemoryUsed.now() + (32 << 20);
      for (int i = 0; i < 2_000; i++) {
        connection.send(frame);
      }
      assertThat(MemoryUsed.now()).isLessThan(max);
      echo.other().awaitClosed();
      echo.assertRejected(Rejection.UNREAD, "bytes unread");
      echo.assertGoodConnectionWorks();
      connection.send(frame);
      peer.awaitClosed();
    }
  }

  @Test
  void oneBatchMayExceedTheLimit() throws IOException {
    try (EchoServer echo = new EchoServer(limits(LONG, 10, 10))) {
      End end = echo.dial();
      List<byte[]> batch = new ArrayList<>();
      for (int i = 0; i < 40; i++) {
        batch.add(new byte[Connection.MAX_FRAME]);
      }
      end.connection().send(batch);
      await().atMost(End.TIMEOUT).until(() -> echo.other().received() == 40);
    }
  }
}
