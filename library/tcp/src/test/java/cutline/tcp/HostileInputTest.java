package cutline.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.netty.ConnectionLimits;
import cutline.netty.Rejection;
import cutline.runtime.contract.End;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class HostileInputTest {

  /** The maximum size of a frame, including its length prefix, in bytes. */
  private static final int MAX_FRAME_BYTES = 64 * 1024 + 3;

  private EchoServer echo;

  @BeforeEach
  void listen() throws IOException {
    echo = new EchoServer(ConnectionLimits.DEFAULT);
  }

  @AfterEach
  void theGoodConnectionStillWorks() {
    echo.assertGoodConnectionWorks();
    echo.close();
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a length of 0                | 00                            | is 0
          a length of 64 KiB and 1     | 81 80 04                      | is 65537
          a length of 2^31 - 1         | ff ff ff ff 07                | more than 3 bytes
          a negative length of 32 bits | ff ff ff ff 0f                | more than 3 bytes
          a negative length of 64 bits | ff ff ff ff ff ff ff ff ff 01 | more than 3 bytes
          a length without an end      | 80 80 80 80 80 80 80 80 80 80 | more than 3 bytes
          a padded length              | 85 00 01 02 03 04 05          | more bytes than necessary
          """)
  void aBadLengthEndsTheConnection(String name, String hex, String why) throws IOException {
    try (RawPeer peer = RawPeer.greeted(echo.address())) {
      peer.write(HexFormat.of().parseHex(hex.replace(" ", ""))).awaitClosed();
    }
    echo.assertRejected(Rejection.PROTOCOL, why);
  }

  @Test
  void bytesAfterAFrameMustBeAFrame() throws IOException {
    try (RawPeer peer = RawPeer.greeted(echo.address())) {
      peer.write(2, 'h', 'i');
      assertThat(peer.read(3)).isEqualTo(new byte[] {2, 'h', 'i'});
      peer.write(0).awaitClosed();
    }
    echo.assertRejected(Rejection.PROTOCOL, "is 0");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "an HTTP request, 474554202f20485454502f312e310d0a486f73743a20780d0a0d0a",
    "a TLS ClientHello, 1603010200010001fc0303",
    "an SSH client, 5353482d322e302d4f70656e5353480d0a",
    "a wrong last letter, 4355544d01",
    "zeros, 0000000000000000"
  })
  void aStrangerIsRejectedAtOnce(String name, String hex) throws IOException {
    try (RawPeer peer = new RawPeer(echo.address())) {
      peer.write(HexFormat.of().parseHex(hex));
      peer.awaitClosed();
    }
    echo.assertRejected(Rejection.NOT_CUTLINE, "its first bytes are " + hex.substring(0, 10));
  }

  @Test
  void oneWrongByteIsEnoughToBeRejected() throws IOException {
    try (RawPeer peer = new RawPeer(echo.address())) {
      peer.write('G');
      peer.awaitClosed();
    }
    echo.assertRejected(Rejection.NOT_CUTLINE, "47");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3, 5, 255})
  void anotherVersionIsGreetedAndThenRejected(int version) throws IOException {
    try (RawPeer peer = new RawPeer(echo.address())) {
      peer.write('C', 'U', 'T', 'L', version);
      assertThat(peer.read(5)).isEqualTo(RawPeer.PREFACE);
      peer.awaitClosed();
    }
    echo.assertRejected(Rejection.VERSION, "it speaks version " + version + ", but");
  }

  @Test
  void randomBytesNeverGetThrough() throws IOException {
    Random random = new Random(42);
    for (int i = 0; i < 100; i++) {
      byte[] noise = new byte[1 + random.nextInt(2000)];
      random.nextBytes(noise);
      try (RawPeer peer = new RawPeer(echo.address())) {
        peer.tryToWrite(noise).awaitClosed();
      }
    }
    assertThat(echo.server().rejected(Rejection.NOT_CUTLINE)).isEqualTo(100);
    assertThat(echo.accepted()).hasSize(1);
  }

  @Test
  void randomFramesEndWithTheFirstBadLength() throws IOException {
    Random random = new Random(43);
    for (int i = 0; i < 100; i++) {
      byte[] noise = new byte[2000];
      random.nextBytes(noise);
      try (RawPeer peer = RawPeer.greeted(echo.address())) {
        peer.tryToWrite(noise).tryToWrite(new byte[MAX_FRAME_BYTES]).awaitClosed();
      }
    }
    assertThat(echo.server().rejected(Rejection.PROTOCOL)).isEqualTo(100);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "nothing, ''",
    "half a greeting, 4355",
    "a greeting only, 4355544c04",
    "half a length, 4355544c0480",
    "a length only, 4355544c0405",
    "half a frame, 4355544c04056869"
  })
  void hangingUpHalfwayIsNotRejected(String name, String hex) throws IOException {
    try (RawPeer peer = new RawPeer(echo.address())) {
      peer.write(HexFormat.of().parseHex(hex));
    }
    await().atMost(End.TIMEOUT).until(() -> echo.server().accepted() == 2);
    await().atMost(End.TIMEOUT).until(() -> echo.server().connections() == 1);
    echo.accepted().stream().skip(1).forEach(End::awaitClosed);
    for (Rejection reason : Rejection.values()) {
      assertThat(echo.server().rejected(reason)).as(reason.name()).isZero();
    }
    assertThat(echo.log().warnings()).isEmpty();
    assertThat(echo.log().bugs()).isEmpty();
  }

  @Test
  void aGreetingMayComeByteByByte() throws IOException {
    try (RawPeer peer = new RawPeer(echo.address())) {
      for (byte next : RawPeer.PREFACE) {
        peer.write(next);
      }
      for (byte next : new byte[] {2, 'h', 'i'}) {
        peer.write(next);
      }
      assertThat(peer.read(8)).isEqualTo(new byte[] {'C', 'U', 'T', 'L', 4, 2, 'h', 'i'});
    }
  }

  @Test
  void aGreetingMayComeTogetherWithFrames() throws IOException {
    try (RawPeer peer = new RawPeer(echo.address())) {
      peer.write("CUTL\u0004\u0002hi\u0001!".getBytes(StandardCharsets.US_ASCII));
      assertThat(peer.read(10)).isEqualTo(new byte[] {'C', 'U', 'T', 'L', 4, 2, 'h', 'i', 1, '!'});
    }
  }

  @Test
  void twoThousandHostileConnectionsLeakNothing() throws Exception {
    hostile(200);
    long before = MemoryUsed.now();
    hostile(2_000);
    echo.assertGoodConnectionWorks();
    await().atMost(End.TIMEOUT).until(() -> echo.server().connections() == 1);
    await()
        .atMost(End.TIMEOUT)
        .pollInterval(Duration.ofMillis(200))
        .untilAsserted(() -> assertThat(MemoryUsed.now() - before).isLessThan(8 << 20));
  }

  /**
   * Opens {@code count} hostile connections. Of every four peers, one sends an invalid length, one
   * stops in the middle of a frame, and two don't speak the protocol.
   */
  private void hostile(int count) throws IOException {
    int batch = 50;
    for (int done = 0; done < count; done += batch) {
      RawPeer[] peers = new RawPeer[batch];
      for (int i = 0; i < batch; i++) {
        peers[i] = new RawPeer(echo.address());
        switch (i % 4) {
          case 0 -> peers[i].tryToWrite(RawPeer.PREFACE).tryToWrite(new byte[60_000]);
          case 1 -> peers[i].write(RawPeer.PREFACE).write(0xFF, 0xFF, 0x03).write(new byte[60_000]);
          case 2 -> peers[i].tryToWrite(new byte[30_000]);
          default -> peers[i].tryToWrite("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.UTF_8));
        }
      }
      echo.assertGoodConnectionWorks();
      for (int i = 0; i < batch; i++) {
        if (i % 4 != 1) {
          peers[i].awaitClosed();
        }
        peers[i].close();
      }
    }
  }
}
