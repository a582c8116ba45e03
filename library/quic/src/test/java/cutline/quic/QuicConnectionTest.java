package cutline.quic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import cutline.netty.ConnectionLimits;
import cutline.netty.NettyServer;
import cutline.netty.Rejection;
import cutline.runtime.contract.Dial;
import cutline.runtime.contract.End;
import cutline.runtime.network.Connection;
import cutline.runtime.network.Transport;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class QuicConnectionTest {

  private static final InetSocketAddress ANY =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  private static final ConnectionLimits LIMITS =
      new ConnectionLimits(Duration.ofSeconds(2), End.TIMEOUT, 3, 5, 1 << 20);

  private static final ConnectionLimits HASTY =
      new ConnectionLimits(Duration.ofSeconds(2), Duration.ofMillis(200), 3, 5, 1 << 20);

  private final List<End> accepted = new CopyOnWriteArrayList<>();
  private final QuicNetwork network = new QuicNetwork(1, LIMITS, null);
  private final QuicNetwork other = new QuicNetwork(1, LIMITS, null);
  private NettyServer server;

  private Transport.Receiver accept(Connection connection) {
    End end = new End(connection);
    accepted.add(end);
    return end;
  }

  @BeforeEach
  void listen() throws IOException {
    server = network.listen(ANY, this::accept);
  }

  @AfterEach
  void end() {
    for (End end : accepted) {
      assertThat(end.broken()).isEmpty();
    }
    other.close();
    network.close();
  }

  private End dial() {
    return dial(server.address());
  }

  private End dial(InetSocketAddress address) {
    Dial dial = new Dial();
    other.dial(address, dial);
    return dial.end();
  }

  private void assertEnds(RawPeer peer, Rejection why) throws Exception {
    assertEnds(peer, server, why);
  }

  private void assertEnds(RawPeer peer, NettyServer by, Rejection why) throws Exception {
    assertThat(peer.isClosedInTime()).isTrue();
    await().atMost(End.TIMEOUT).until(() -> by.connections() == 0);
    assertThat(by.rejected(why)).isOne();
    accepted.forEach(End::awaitClosed);
  }

  @Test
  void aSilentPeerIsRejected() throws Exception {
    try (QuicNetwork waiting = new QuicNetwork(1, HASTY, null);
        NettyServer hasty = waiting.listen(ANY, this::accept);
        RawPeer peer = new RawPeer(hasty.address())) {
      assertEnds(peer, hasty, Rejection.SILENCE);
    }
  }

  @Test
  void aPeerThatIsSilentAfterConnectingIsRejected() throws Exception {
    try (QuicNetwork waiting = new QuicNetwork(1, HASTY, null);
        NettyServer hasty = waiting.listen(ANY, this::accept);
        RawPeer peer = new RawPeer(hasty.address()).sendControl(new Control.Open())) {
      assertEnds(peer, hasty, Rejection.SILENCE);
    }
    assertThat(accepted).hasSize(1);
  }

  @Test
  void aPeerThatIsStillReadingLastFramesNeedNotSendAny() throws Exception {
    Transport.Acceptor farewell =
        connection -> {
          for (int i = 0; i < 10; i++) {
            connection.send(List.of(new byte[Connection.MAX_FRAME]));
          }
          connection.close();
          return new End(connection);
        };
    try (QuicNetwork waiting = new QuicNetwork(1, HASTY, null);
        NettyServer hasty = waiting.listen(ANY, farewell)) {
      Dial dial =
          new Dial(connection -> {
            connection.pauseReading();
            return new End(connection);
          });
      other.dial(hasty.address(), dial);
      End end = dial.end();
      await()
          .pollDelay(HASTY.silence().multipliedBy(15))
          .atMost(End.TIMEOUT)
          .until(() -> end.closedCalls() == 0);
      end.connection().resumeReading();
      end.awaitClosed();
      assertThat(end.received()).isEqualTo(10);
    }
  }

  @Test
  void theFirstControlMessageMustBeOpen() throws Exception {
    try (RawPeer peer =
        new RawPeer(server.address()).sendControl(new Control.First(End.bytes("hello")))) {
      assertEnds(peer, Rejection.PROTOCOL);
    }
    assertThat(accepted).isEmpty();
  }

  @Test
  void anInvalidControlMessageEndsTheConnection() throws Exception {
    try (RawPeer peer =
        new RawPeer(server.address()).sendControl(End.bytes("GET / HTTP/1.1\r\n"))) {
      assertEnds(peer, Rejection.PROTOCOL);
    }
  }

  @Test
  void aSecondFirstFrameEndsTheConnection() throws Exception {
    Control first = new Control.First(End.bytes("hello"));
    try (RawPeer peer =
        new RawPeer(server.address())
            .sendControl(new Control.Open())
            .sendControl(first)
            .sendControl(first)) {
      assertEnds(peer, Rejection.PROTOCOL);
    }
    assertThat(accepted.getFirst().received()).isOne();
  }

  private RawPeer greeted() throws Exception {
    return new RawPeer(server.address())
        .sendControl(new Control.Open())
        .sendControl(new Control.First(End.bytes("hello")));
  }

  @Test
  void anInvalidFrameLengthEndsTheConnection() throws Exception {
    try (RawPeer peer = greeted().send(true, (byte) 0xFF, (byte) 0xFF, (byte) 0xFF)) {
      assertEnds(peer, Rejection.PROTOCOL);
    }
  }

  @Test
  void anIncompleteFrameAtTheEndOfAStreamEndsTheConnection() throws Exception {
    try (RawPeer peer = greeted().send(true, (byte) 5, (byte) 1)) {
      assertEnds(peer, Rejection.PROTOCOL);
    }
  }

  @Test
  void aStreamThatIsTooLongEndsTheConnection() throws Exception {
    byte[] frames = new byte[200_000];
    for (int i = 0; i < frames.length; i += 2) {
      frames[i] = 1;
    }
    try (RawPeer peer = greeted().send(false, frames)) {
      assertEnds(peer, Rejection.PROTOCOL);
    }
  }

  @Test
  void tooManyIncompleteFramesEndTheConnection() throws Exception {
    byte[] started = new byte[60_000];
    started[0] = (byte) 0x80;
    started[1] = (byte) 0x80;
    started[2] = 4;
    try (RawPeer peer = greeted()) {
      for (int i = 0; i < 300; i++) {
        peer.send(false, started);
      }
      assertEnds(peer, Rejection.PROTOCOL);
    }
  }

  @Test
  void endingTheControlStreamEndsTheConnection() throws Exception {
    try (RawPeer peer = greeted().endControl()) {
      assertThat(peer.isClosedInTime()).isTrue();
      await().atMost(End.TIMEOUT).until(() -> server.connections() == 0);
    }
  }

  @Test
  void openingMoreStreamsThanAnnouncedEndsTheConnection() throws Exception {
    try (RawPeer peer = greeted().send(true, (byte) 1, (byte) 7).send(true, (byte) 1, (byte) 8)) {
      await().atMost(End.TIMEOUT).until(() -> accepted.getFirst().received() == 3);
      peer.sendControl(new Control.End(1));
      assertEnds(peer, Rejection.PROTOCOL);
    }
  }

  @Test
  void framesWaitForTheFirstFrame() throws Exception {
    try (RawPeer peer = new RawPeer(server.address()).sendControl(new Control.Open())) {
      peer.send(true, (byte) 1, (byte) 'x');
      End good = dial();
      good.send("there");
      await().atMost(End.TIMEOUT).until(() -> accepted.size() == 2);
      assertThat(accepted.get(1).takeText()).isEqualTo("there");
      assertThat(accepted.getFirst().received()).isZero();
      peer.sendControl(new Control.First(End.bytes("hello")));
      assertThat(accepted.getFirst().takeText()).isEqualTo("hello");
      assertThat(accepted.getFirst().takeText()).isEqualTo("x");
    }
  }

  /**
   * The receiver doesn't read any other frames until it has the first frame, so sending them
   * earlier would only delay the first frame.
   */
  @Test
  void otherFramesAreSentAfterTheFirstFrameHasLeft() throws Exception {
    byte[] large = new byte[Connection.MAX_FRAME];
    try (RawPeer peer =
        new RawPeer(
            server.address(), RawPeer.codec().initialMaxStreamDataBidirectionalLocal(1_000))) {
      peer.sendControl(new Control.Open());
      await().atMost(End.TIMEOUT).until(() -> !accepted.isEmpty());
      accepted.getFirst().connection().send(List.of(large));
      accepted.getFirst().send("behind it");
      // QUIC may still be buffering the end of the first frame when the next frame is sent, so
      // expect only half of the first frame to arrive earlier.
      assertThat(peer.awaitControlBytesBeforeFrames()).isGreaterThan(large.length / 2);
    }
  }

  @Test
  void theNumberOfSilentConnectionsIsLimited() throws Exception {
    List<RawPeer> silent = new ArrayList<>();
    for (int i = 0; i < LIMITS.unproven(); i++) {
      silent.add(new RawPeer(server.address()).sendControl(new Control.Open()));
    }
    Dial dial = new Dial();
    other.dial(server.address(), dial);
    assertThat(dial.failure()).endsWith("did not answer within 2000 ms");
    assertThat(server.rejected(Rejection.CROWDED)).isPositive();
    silent.forEach(RawPeer::close);
    await().atMost(End.TIMEOUT).until(() -> server.connections() == 0);
    dial(server.address()).send("there is room again");
  }

  @Test
  void failedHandshakesDoNotUseUpConnections() throws Exception {
    assertThat(RawPeer.canConnect(server.address(), "cutline/4")).isTrue();
    await().atMost(End.TIMEOUT).until(() -> server.connections() == 0);
    long timedOut = server.rejected(Rejection.SILENCE);
    for (int i = 0; i < 2 * LIMITS.unproven(); i++) {
      assertThat(RawPeer.canConnect(server.address(), "h3")).isFalse();
      await().atMost(End.TIMEOUT).until(() -> server.connections() == 0);
    }
    // On a busy machine, a few of them may last until the timeout ends them.
    assertThat(server.rejected(Rejection.SILENCE) - timedOut).isLessThan(2L * LIMITS.unproven());
    dial().send("there is room");
    await().atMost(End.TIMEOUT).until(() -> !accepted.isEmpty());
    assertThat(accepted.getFirst().takeText()).isEqualTo("there is room");
    assertThat(server.rejected(Rejection.CROWDED)).isZero();
  }

  @Test
  void theNumberOfConnectionsIsLimited() {
    List<End> open = new ArrayList<>();
    for (int i = 0; i < LIMITS.connections(); i++) {
      End end = dial();
      end.send("hello");
      open.add(end);
      int expected = i + 1;
      await()
          .atMost(End.TIMEOUT)
          .until(() -> accepted.size() == expected && accepted.getLast().received() == 1);
    }
    Dial full = new Dial();
    other.dial(server.address(), full);
    assertThat(full.failure()).isNotBlank();
    assertThat(server.rejected(Rejection.FULL)).isPositive();
    open.getFirst().connection().close();
    await().atMost(End.TIMEOUT).until(() -> server.connections() == 4);
    dial().send("there is room again");
  }

  @Test
  void aPeerThatLeavesTooMuchUnreadIsCutOff() {
    End end = dial();
    end.send("hello");
    await().atMost(End.TIMEOUT).until(() -> !accepted.isEmpty());
    accepted.getFirst().takeText();
    accepted.getFirst().connection().pauseReading();
    byte[] large = new byte[Connection.MAX_FRAME];
    await()
        .atMost(End.TIMEOUT)
        .until(() -> {
          end.connection().send(List.of(large));
          return end.closedCalls() > 0;
        });
    assertThat(other.rejected(Rejection.UNREAD)).isOne();
    accepted.getFirst().connection().resumeReading();
    accepted.getFirst().awaitClosed();
  }

  @Test
  void aLostDatagramDelaysOnlyTheFramesItCarried() throws IOException {
    try (BadWire wire = BadWire.to(server.address(), 5)) {
      End end = dial(wire.address());
      end.send("hello");
      await().atMost(End.TIMEOUT).until(() -> !accepted.isEmpty());
      End far = accepted.getFirst();
      far.takeText();
      // Keep trying, because the frames can arrive in order by chance. For example, the first frame
      // might not be in the lost datagram.
      await()
          .atMost(End.TIMEOUT)
          .until(() -> {
            wire.loseNext();
            end.send("first");
            await()
                .pollInterval(Duration.ofMillis(1))
                .atMost(End.TIMEOUT)
                .until(() -> !wire.isLosing());
            end.send("second");
            List<String> came = List.of(far.takeText(), far.takeText());
            return came.equals(List.of("second", "first"));
          });
    }
  }

  @Test
  void framesShareDatagramsOnALongPath() throws IOException {
    int frames = 100;
    try (BadWire wire = BadWire.to(server.address(), 5).latency(Duration.ofMillis(200))) {
      End end = dial(wire.address());
      end.send("hello");
      await().atMost(End.TIMEOUT).until(() -> !accepted.isEmpty());
      End far = accepted.getFirst();
      far.takeText();
      wire.record();
      long started = System.nanoTime();
      for (int number = 0; number < frames; number++) {
        end.send("" + number);
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
      }
      for (int i = 0; i < frames; i++) {
        far.takeText();
      }
      // On a busy machine, sending takes longer and the frames are spread over more datagrams, so
      // the limit grows with the elapsed time.
      long distances = (System.nanoTime() - started) / SmallChunkDelay.MAX_DELAY;
      assertThat(wire.recorded()).hasSizeLessThan((int) distances + frames / 4);
    }
  }

  @Test
  void aStreamIsClosedOnceItHasBeenRead() {
    End end = dial();
    end.send("hello");
    List<Channel> streams = new CopyOnWriteArrayList<>();
    ((QuicConnection) end.connection())
        .channel
        .pipeline()
        .addFirst(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelRead(ChannelHandlerContext context, Object stream) {
                streams.add((Channel) stream);
                context.fireChannelRead(stream);
              }
            });
    await().atMost(End.TIMEOUT).until(() -> !accepted.isEmpty());
    await()
        .atMost(End.TIMEOUT)
        .until(() -> {
          accepted.getFirst().send("frame");
          return !streams.isEmpty();
        });
    await().atMost(End.TIMEOUT).until(() -> streams.stream().noneMatch(Channel::isOpen));
    assertThat(end.closedCalls()).isZero();
  }

  @Test
  void aSilentPeerIsConsideredGone() throws IOException {
    try (BadWire wire = BadWire.to(server.address(), 5)) {
      End end = dial(wire.address());
      end.send("hello");
      await().atMost(End.TIMEOUT).until(() -> !accepted.isEmpty());
      wire.cut();
      end.awaitClosed();
      accepted.getFirst().awaitClosed();
    }
  }

  @Test
  void anIdleConnectionStaysOpen() throws IOException {
    End end = dial();
    end.send("hello");
    await().atMost(End.TIMEOUT).until(() -> !accepted.isEmpty());
    await()
        .pollDelay(QuicNetwork.IDLE.multipliedBy(2))
        .atMost(End.TIMEOUT)
        .until(() -> end.closedCalls() == 0);
    end.send("still there");
    assertThat(accepted.getFirst().takeText()).isEqualTo("hello");
    assertThat(accepted.getFirst().takeText()).isEqualTo("still there");
  }

  /** The unread frames use up the flow-control limit, which blocks the dialer's heartbeat. */
  @Test
  void aConnectionStaysOpenWhileItsReaderIsPaused() throws IOException {
    End end = dial();
    end.send("hello");
    await().atMost(End.TIMEOUT).until(() -> !accepted.isEmpty());
    End reader = accepted.getFirst();
    reader.take();
    reader.connection().pauseReading();
    end.connection().send(Collections.nCopies(50, new byte[Connection.MAX_FRAME]));
    await()
        .pollDelay(QuicNetwork.IDLE.multipliedBy(2))
        .atMost(End.TIMEOUT)
        .until(() -> end.closedCalls() == 0);
    reader.connection().resumeReading();
    await().atMost(End.TIMEOUT).until(() -> reader.received() == 51);
  }

  @Test
  void aServerThatIsGoneIsNoticedAtOnce() throws IOException {
    // To the dialer, a closed socket looks like a killed server.
    BadWire wire = BadWire.to(server.address(), 5);
    End end = dial(wire.address());
    end.send("hello");
    await().atMost(End.TIMEOUT).until(() -> !accepted.isEmpty());
    InetSocketAddress address = wire.address();
    wire.close();
    end.awaitClosed();
    Dial again = new Dial();
    other.dial(address, again);
    assertThat(again.failure()).startsWith("nothing is listening at 127.0.0.1:");
  }

  @Test
  void dialingASilentAddressTimesOut() throws IOException {
    try (DatagramSocket silent = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
      Dial dial = new Dial();
      other.dial((InetSocketAddress) silent.getLocalSocketAddress(), dial);
      assertThat(dial.failure()).endsWith("did not answer within 2000 ms");
    }
  }

  @Test
  void theErrorNamesAnUnknownHost() {
    Dial dial = new Dial();
    other.dial(InetSocketAddress.createUnresolved("no.such.host.invalid", 1), dial);
    assertThat(dial.failure()).isEqualTo("host no.such.host.invalid is unknown");
  }

  @Test
  void theErrorNamesAPortThatIsTaken() {
    assertThatThrownBy(() -> other.listen(server.address(), this::accept))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("port " + server.address().getPort())
        .hasMessageContaining("taken");
  }
}
