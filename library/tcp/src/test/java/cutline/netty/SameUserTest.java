package cutline.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.runtime.files.UserKey;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.HexFormat;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SameUserTest {

  private static final byte[] FIRST = new byte[16];
  private static final byte[] SECOND = new byte[16];

  static {
    Arrays.fill(FIRST, (byte) 1);
    Arrays.fill(SECOND, (byte) 2);
  }

  @TempDir private Path directory;
  private UserKey key;

  @BeforeEach
  void make() {
    key = new UserKey(directory.resolve("made/key"));
  }

  private static EmbeddedChannel end(UserKey with, boolean dials, int port) {
    return end(with, dials, port, 40000);
  }

  private static EmbeddedChannel end(UserKey with, boolean dials, int port, int from) {
    return new EmbeddedChannel(SameUser.on(with, dials, at(port), () -> at(from)));
  }

  private static InetSocketAddress at(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  private static void talk(EmbeddedChannel dialer, EmbeddedChannel server) {
    while (passOn(dialer, server) || passOn(server, dialer)) {}
  }

  private static boolean passOn(EmbeddedChannel from, EmbeddedChannel to) {
    ByteBuf said = from.readOutbound();
    if (said != null) {
      to.writeInbound(said);
    }
    return said != null;
  }

  private static String heard(EmbeddedChannel channel) {
    StringBuilder all = new StringBuilder();
    for (ByteBuf next = channel.readInbound(); next != null; next = channel.readInbound()) {
      all.append(next.toString(StandardCharsets.US_ASCII));
      next.release();
    }
    return all.toString();
  }

  private static ByteBuf text(String text) {
    return Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII);
  }

  @Test
  void messagesPassOnceBothEndsHaveProvedTheSameKey() throws Exception {
    EmbeddedChannel dialer = end(key, true, 9091);
    EmbeddedChannel server = end(key, false, 9091);
    dialer.writeOutbound(text("hello"));
    talk(dialer, server);
    assertThat(heard(server)).isEqualTo("hello");
    server.writeOutbound(text("welcome"));
    talk(dialer, server);
    assertThat(heard(dialer)).isEqualTo("welcome");
    assertThat(Files.getPosixFilePermissions(directory.resolve("made/key")))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void aServerWithAnotherKeyHearsNothing() {
    EmbeddedChannel dialer = end(key, true, 9091);
    EmbeddedChannel server = end(new UserKey(directory.resolve("other")), false, 9091);
    dialer.writeOutbound(text("secret"));
    assertThatThrownBy(() -> talk(dialer, server))
        .isInstanceOf(SSLPeerUnverifiedException.class)
        .hasMessageContaining("belongs to another user");
    assertThat(heard(server)).isEmpty();
  }

  /**
   * An attacker listens on port 9091, and relays all messages to a process that has the key and
   * listens on port 9092.
   */
  @Test
  void aManInTheMiddleIsRejected() {
    EmbeddedChannel server = end(key, false, 9092);
    assertThatThrownBy(() -> talk(end(key, true, 9091), server))
        .isInstanceOf(SSLPeerUnverifiedException.class);
    // An attacker can take port 9091 while a process is stopped, and relay the messages after the
    // process has restarted. The two ends then see different client ports.
    EmbeddedChannel restarted = end(key, false, 9091, 40001);
    assertThatThrownBy(() -> talk(end(key, true, 9091), restarted))
        .isInstanceOf(SSLPeerUnverifiedException.class);
  }

  @Test
  void aDialerWithoutTheKeyIsRejected() {
    EmbeddedChannel server = end(key, false, 9091);
    server.writeInbound(Unpooled.wrappedBuffer(new byte[] {'K'}, FIRST));
    assertThatThrownBy(() -> server.writeInbound(Unpooled.wrappedBuffer(new byte[32], FIRST)))
        .isInstanceOf(SSLPeerUnverifiedException.class);
    assertThatThrownBy(() -> end(key, false, 9091).writeInbound(text("CUTL")))
        .hasMessage("it did not prove that it has this user's key");
  }

  @Test
  void signaturesMatchTheProtocolDocument() throws Exception {
    byte[] known = new byte[32];
    for (int i = 0; i < known.length; i++) {
      known[i] = (byte) i;
    }
    Path file = Files.write(directory.resolve("known"), known);
    UserKey given = new UserKey(file);
    assertThatThrownBy(() -> given.sign(FIRST)).hasMessageContaining("chmod 600");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    assertThat(HexFormat.of().formatHex(given.sign(text('L', SECOND))))
        .startsWith("ee7e605de7ae6bad");

    EmbeddedChannel server = end(given, false, 9091);
    server.writeInbound(Unpooled.wrappedBuffer(new byte[] {'K'}, FIRST));
    byte[] answer = ByteBufUtil.getBytes((ByteBuf) server.readOutbound());
    byte[] drawn = Arrays.copyOf(answer, 16);
    assertThat(Arrays.copyOfRange(answer, 16, 48)).isEqualTo(given.sign(text('L', drawn)));
  }

  private static byte[] text(char letter, byte[] second) {
    return ByteBufUtil.getBytes(
        Unpooled.buffer()
            .writeByte(letter)
            .writeBytes(FIRST)
            .writeBytes(second)
            .writeInt(0x7f000001)
            .writeShort(9091)
            .writeInt(0x7f000001)
            .writeShort(40000));
  }
}
