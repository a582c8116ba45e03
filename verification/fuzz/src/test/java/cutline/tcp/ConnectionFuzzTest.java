package cutline.tcp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import cutline.fuzz.Texts;
import cutline.netty.Frames;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.DecoderException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

class ConnectionFuzzTest {

  static Stream<byte[]> connections() {
    return Stream.of(
            "CUTL\u0004\2hi\1!",
            "CUTL\u0004\0",
            "CUTL\u0004\u0081\0",
            "CUTL\u0004\u0081\1" + "x".repeat(129),
            "CUTL\u0004\u0080\u0080\u0080\1",
            "CUTL\u0002\1a",
            "CUT",
            "GET / HTTP/1.1\r\n\r\n")
        .map(text -> text.getBytes(ISO_8859_1));
  }

  /** Tests two properties in one method, because the fuzzer runs only one test per class. */
  @MethodSource("connections")
  @FuzzTest
  void framesDoNotDependOnHowBytesAreSplit(byte[] bytes) {
    assertSameEvents(bytes);
    assertFramesMatchTheInput(bytes);
  }

  private static void assertSameEvents(byte[] bytes) {
    Accepted whole = new Accepted().take(bytes, Integer.MAX_VALUE);
    Accepted pieces = new Accepted().take(bytes, 1);

    assertThat(pieces.channel.isOpen()).isEqualTo(whole.channel.isOpen());
    assertThat(pieces.events).isEqualTo(whole.events);
    assertThat(whole.received).isLessThan(Math.max(1, bytes.length));
    for (Accepted each : List.of(whole, pieces)) {
      assertThat(each.log).allSatisfy(Texts::requireLine);
      assertThat(each.channel.isOpen() || !each.log.isEmpty()).isTrue();
      each.channel.finishAndReleaseAll();
    }
  }

  private static void assertFramesMatchTheInput(byte[] bytes) {
    ByteBuf encoded = Unpooled.buffer();
    EmbeddedChannel channel =
        new EmbeddedChannel(new FrameDecoder(frame -> Frames.write(frame, encoded)));
    try {
      channel.writeInbound(Unpooled.wrappedBuffer(bytes));
    } catch (DecoderException e) {
      assertThat(e).isInstanceOf(CorruptedFrameException.class);
      Texts.requireLine(String.valueOf(e.getMessage()));
    }
    channel.finishAndReleaseAll();

    byte[] sent = ByteBufUtil.getBytes(encoded);
    assertThat(bytes).hasSizeGreaterThanOrEqualTo(sent.length);
    assertThat(Arrays.copyOf(bytes, sent.length)).isEqualTo(sent);
  }
}
