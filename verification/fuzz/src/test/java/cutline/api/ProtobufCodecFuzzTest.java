package cutline.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.google.protobuf.ListValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Type;
import com.google.protobuf.Value;
import cutline.fuzz.Texts;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

class ProtobufCodecFuzzTest {

  /**
   * A {@code Struct} contains itself, through a map, a list and a oneof. A {@code Type} doesn't.
   */
  private static final Codec<Type, Struct> CODEC = Codec.protobuf(Type.class, Struct.class);

  private static final List<Class<?>> TYPES =
      List.of(
          Type.class,
          Struct.class,
          String.class,
          Long.class,
          Double.class,
          BigInteger.class,
          BigDecimal.class);

  static Stream<byte[]> values() {
    ListValue.Builder list = ListValue.newBuilder().addValues(Value.newBuilder().setNumberValue(1));
    Value value = Value.newBuilder().setListValue(list).build();
    return Stream.of(
        CODEC.encodeMessage(Struct.newBuilder().putFields("list", value).build()),
        CODEC.encodeState(Type.newBuilder().setName("name").addOneofs("kind").build()),
        CODEC.encodeValue("two\nlines", String.class),
        CODEC.encodeValue(-1.5e300, Double.class),
        CODEC.encodeValue(7L, Long.class),
        new byte[] {'{', '}'},
        new byte[0]);
  }

  @MethodSource("values")
  @FuzzTest
  void bytesAreDecodedOrRejected(byte[] bytes) throws IOException {
    for (Class<?> type : TYPES) {
      decodeOrReject(bytes, type);
    }
  }

  private static <V> void decodeOrReject(byte[] bytes, Class<V> type) throws IOException {
    V value;
    try {
      value = CODEC.decodeValue(bytes, type);
    } catch (IOException e) {
      Texts.requireLine(e);
      return;
    }
    // A decimal may get longer when it is written, as from .5 to 0.5, and then exceed its limit.
    if (type != BigDecimal.class || bytes.length < 900) {
      assertThat(CODEC.decodeValue(CODEC.encodeValue(value, type), type)).isEqualTo(value);
    }
  }
}
