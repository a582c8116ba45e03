package cutline.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.MessageCodec;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class CheckedCodecTest {

  /** Doesn't override {@code equals}, so a decoded box never equals the original. */
  private static final class Box {
    final String text;

    Box(String text) {
      this.text = text;
    }
  }

  private interface Decoder<T> {
    T decode(String text) throws MalformedException;
  }

  private int salt;

  private <T> CheckedCodec<T, T> checked(Function<? super T, String> encoder, Decoder<T> decoder) {
    MessageCodec<T, T> codec =
        new MessageCodec<>() {
          @Override
          public byte[] encodeMessage(T message) {
            return encoder.apply(message).getBytes(StandardCharsets.UTF_8);
          }

          @Override
          public T decodeMessage(byte[] bytes) throws MalformedException {
            return decoder.decode(new String(bytes, StandardCharsets.UTF_8));
          }

          @Override
          public byte[] encodeState(T state) {
            return encodeMessage(state);
          }

          @Override
          public T decodeState(byte[] bytes) throws MalformedException {
            return decodeMessage(bytes);
          }
        };
    return new CheckedCodec<>(codec);
  }

  private <T> byte[] encode(T value, Function<? super T, String> encoder, Decoder<T> decoder) {
    CheckedCodec<T, T> checked = checked(encoder, decoder);
    byte[] encoded = checked.encodeMessage(value);
    assertThat(checked.encodeState(value)).hasSameSizeAs(encoded);
    return encoded;
  }

  @Test
  void valuesThatSurviveEncodingAreAccepted() {
    assertThat(encode("abc", text -> text, text -> text)).asString().isEqualTo("abc");
  }

  @Test
  void aClassWithoutEqualsIsRefused() {
    assertThatThrownBy(() -> encode(new Box("abc"), box -> box.text, Box::new))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("$Box can't be written and read back", "equals missing");
  }

  @Test
  void aSaltedEncodingIsComparedByEquals() {
    encode("abc", text -> text + salt++ % 10, text -> text.substring(0, 3));
    assertThatThrownBy(() -> encode("abc", text -> text + salt++ % 10, text -> "ab"))
        .hasMessageContaining("java.lang.String can't be written and read back: it comes back as");
  }

  @Test
  void aSetMayChangeItsOrder() {
    Set<String> set = new LinkedHashSet<>(List.of("b", "a"));
    encode(set, each -> String.join(",", each), text -> new TreeSet<>(Set.of(text.split(","))));
  }

  @Test
  void equalsFindsLossesThatTheBytesDoNotShow() {
    assertThatThrownBy(() -> encode((Object) 5L, Object::toString, Integer::valueOf))
        .hasMessageStartingWith(
            "a message of type java.lang.Long can't be written and read back: it comes back as 5,"
                + " which is different");
  }

  /** Whatever exception a codec throws, invalid bytes from a peer must not stop the process. */
  @Test
  void exceptionsFromACodecCountAsMalformedInput() {
    CheckedCodec<?, ?> codec = new CheckedCodec<>(new PurseCodec(0));
    assertThatThrownBy(() -> codec.decodeState(new byte[] {1})).hasMessage("not a purse");
    assertThatThrownBy(() -> codec.decodeState(new byte[8 + 3 * Integer.BYTES - 1]))
        .isInstanceOf(MalformedException.class);
    assertThatThrownBy(
            () -> encode("abc", text -> text, text -> text.substring(Integer.parseInt(text))))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  @SuppressWarnings("NullAway") // Applications may be written without NullAway.
  void nullIsRejectedWithAReason() {
    CheckedCodec<?, ?> codec = new CheckedCodec<>(new PurseCodec(0));
    assertThatThrownBy(() -> codec.encodeMessage(null)).hasMessage("a message can't be null");
    assertThatThrownBy(() -> codec.encodeState(null)).hasMessage("a state can't be null");
  }

  /**
   * A codec may return the same array each time, so the result must be copied. Otherwise, a changed
   * state would look unchanged.
   */
  @Test
  void aCodecMayReuseItsBuffer() {
    byte[] buffer = new byte[1];
    CheckedCodec<Integer, Integer> codec =
        new CheckedCodec<>(
            new MessageCodec<>() {
              @Override
              public byte[] encodeMessage(Integer message) {
                return encodeState(message);
              }

              @Override
              public Integer decodeMessage(byte[] bytes) {
                return decodeState(bytes);
              }

              @Override
              public byte[] encodeState(Integer state) {
                buffer[0] = state.byteValue();
                return buffer;
              }

              @Override
              public Integer decodeState(byte[] bytes) {
                return (int) bytes[0];
              }
            });
    byte[] first = codec.encodeState(1);
    codec.encodeState(2);
    assertThat(first[0]).isEqualTo((byte) 1);
  }

  @Test
  void anErrorWhileDecodingCountsAsMalformedInput() {
    assertThatThrownBy(() ->
            encode(
                "abc",
                text -> text,
                text -> {
                  throw new StackOverflowError();
                }))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
