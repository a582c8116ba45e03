package cutline.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import cutline.api.internal.Shortcuts;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The codec that {@link Codec#protobuf} returns. Protocol Buffers can parse foreign bytes without
 * an error, so each value starts with a byte that no JSON starts with.
 */
final class ProtobufCodec<S, M> implements Shortcuts.SelfChecking<S, M> {

  /** The first byte of a generated class. Its usual encoding follows. */
  private static final byte MESSAGE = 1;

  /** The first byte of a number, a boolean or a string. Its text follows, in UTF-8. */
  private static final byte TEXT = 2;

  private static final int MAX_NESTING = 100;

  /** A program may wrap a peer's message in a state or a keyed value, which must stay readable. */
  private static final int MAX_STORED_NESTING = 2 * MAX_NESTING;

  /** Parsing a number takes quadratic time. */
  private static final int MAX_DIGITS = 1_000;

  /** How Java prints a number. Other texts, such as "007", were strings. */
  private static final Pattern NUMBER = Pattern.compile("-?(0|[1-9]\\d*)(\\.\\d+)?(E[+-]?\\d+)?");

  private static final Map<Class<?>, Function<String, ?>> TEXT_PARSERS =
      Map.of(
          String.class, text -> text,
          Boolean.class, Boolean::valueOf,
          Byte.class, Byte::valueOf,
          Short.class, Short::valueOf,
          Integer.class, Integer::valueOf,
          Long.class, Long::valueOf,
          Float.class, Float::valueOf,
          Double.class, Double::valueOf,
          BigInteger.class, BigInteger::new,
          BigDecimal.class, BigDecimal::new);

  /** The encoding of one type. */
  private interface Format {
    /** Fails if the value wouldn't be read back as it is. {@code checked} has passed before. */
    void check(Object value, @Nullable Object checked, int maxNesting) throws IOException;

    byte[] write(Object value);

    Object read(byte[] bytes, int maxNesting) throws IOException;
  }

  private final Class<S> state;
  private final Class<M> message;
  private final Map<Class<?>, Format> formats = new ConcurrentHashMap<>();

  ProtobufCodec(Class<S> state, Class<M> message) {
    this.state = state;
    this.message = message;
    formats.put(state, Generated.of(state));
    formats.put(message, Generated.of(message));
  }

  /** Returns whether the bytes start like those that this codec writes. */
  static boolean hasWritten(byte[] bytes) {
    return bytes.length > 0 && (bytes[0] == MESSAGE || bytes[0] == TEXT);
  }

  /** Returns the error for bytes that another codec has written. */
  static IOException changedCodec(String finding) {
    return new IOException(
        finding
            + "; to change the codec, start a new system from a saved snapshot, after"
            + " GlobalSnapshot.convert, and withKeyedState for each map");
  }

  @Override
  public byte[] encodeMessage(M value) {
    return encode(value, message, MAX_NESTING);
  }

  /** The encoding already leaves out unset fields. The deterministic one also sorts maps. */
  @Override
  public byte[] canonicalForm(M value) {
    return Generated.write((Message) value, /* sortsMaps= */ true);
  }

  @Override
  public M decodeMessage(byte[] bytes) throws IOException {
    return decode(bytes, message, MAX_NESTING);
  }

  @Override
  public byte[] encodeState(S value) {
    return encodeValue(value, state);
  }

  @Override
  public S decodeState(byte[] bytes) throws IOException {
    return decodeValue(bytes, state);
  }

  @Override
  public <V> byte[] encodeValue(V value, Class<V> type) {
    return encode(value, type, MAX_STORED_NESTING);
  }

  @Override
  public void checkState(S value, @Nullable S checked) {
    check(value, checked, state, MAX_STORED_NESTING);
  }

  @Override
  public byte[] encodeCheckedState(S value) {
    return format(state).write(value);
  }

  private <V> byte[] encode(V value, Class<V> type, int maxNesting) {
    check(value, null, type, maxNesting);
    return format(type).write(value);
  }

  private <V> void check(V value, @Nullable V checked, Class<V> type, int maxNesting) {
    try {
      format(type).check(type.cast(value), checked, maxNesting);
    } catch (StackOverflowError e) {
      throw new IllegalArgumentException(
          "the nesting of this %s is too deep".formatted(type.getSimpleName()), e);
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "Codec.protobuf can't store this %s: %s".formatted(type.getSimpleName(), e.getMessage()),
          e);
    }
  }

  @Override
  public <V> V decodeValue(byte[] bytes, Class<V> type) throws IOException {
    return decode(bytes, type, MAX_STORED_NESTING);
  }

  private <V> V decode(byte[] bytes, Class<V> type, int maxNesting) throws IOException {
    Format format = format(type);
    if (!hasWritten(bytes)) {
      throw changedCodec("Codec.protobuf didn't write these bytes");
    }
    try {
      return type.cast(format.read(bytes, maxNesting));
    } catch (IOException e) {
      throw new IOException(
          "not a valid %s: %s".formatted(type.getSimpleName(), e.getMessage()), e);
    }
  }

  private Format format(Class<?> type) {
    Format format = formats.get(type); // Unlike computeIfAbsent, this never takes a lock.
    if (format == null) {
      Function<String, ?> parser = TEXT_PARSERS.get(type);
      int maxLength = type == String.class ? Integer.MAX_VALUE : MAX_DIGITS;
      format = parser == null ? Generated.of(type) : new Text(parser, maxLength);
      formats.put(type, format);
    }
    return format;
  }

  private record Text(Function<String, ?> parser, int maxLength) implements Format {

    @Override
    public void check(Object value, @Nullable Object checked, int maxNesting) throws IOException {
      String text = value.toString();
      if (!new String(text.getBytes(UTF_8), UTF_8).equals(text)) {
        throw new IOException("it isn't valid Unicode");
      }
      requireLength(text.length());
    }

    @Override
    public byte[] write(Object value) {
      return ((char) TEXT + value.toString()).getBytes(UTF_8);
    }

    private void requireLength(int length) throws IOException {
      if (length > maxLength) {
        throw new IOException("it has more than %d digits".formatted(maxLength));
      }
    }

    @Override
    public Object read(byte[] bytes, int maxNesting) throws IOException {
      if (bytes[0] != TEXT) {
        throw new IOException("it is a generated class");
      }
      requireLength(bytes.length - 1);
      String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes).position(1)).toString();
      try {
        Object value = parser.apply(text);
        if (!text.equals(value.toString()) && !isSameNumber(text, value)) {
          throw new IOException("reading would change it to " + value);
        }
        return value;
      } catch (IllegalArgumentException e) {
        throw new IOException("it is a string, or another type of plain value", e);
      }
    }

    private static boolean isSameNumber(String stored, Object read) {
      Matcher number = NUMBER.matcher(stored);
      if (!number.matches() || !isEqual(stored, new BigDecimal(read.toString()))) {
        return false;
      }
      // A large integer can print the same as the nearest double.
      boolean isInteger = number.end(1) == stored.length();
      return !(isInteger && (read instanceof Double || read instanceof Float))
          || isEqual(stored, new BigDecimal(((Number) read).doubleValue()));
    }

    private static boolean isEqual(String stored, BigDecimal read) {
      return new BigDecimal(stored).compareTo(read) == 0;
    }
  }

  private record Generated(Message prototype, ProtobufValues values) implements Format {

    static Generated of(Class<?> type) {
      String refusal = "Codec.protobuf can't store " + type.getSimpleName();
      try {
        if (type.getMethod("getDefaultInstance").invoke(null) instanceof Message prototype) {
          requireNoExtensions(prototype.getDescriptorForType(), new HashSet<>());
          return new Generated(prototype, new ProtobufValues());
        }
      } catch (NoSuchMethodException e) {
        // Refused below, like a class for the lite runtime.
      } catch (ReflectiveOperationException e) {
        throw new IllegalArgumentException(refusal + ": " + e, e);
      }
      throw new IllegalArgumentException(
          refusal
              + ": use a message class that protoc has generated (not a lite one), or in keyed"
              + " state, a number, a Boolean or a string");
    }

    /** Without a registry, an extension would be read back as if it weren't set. */
    private static void requireNoExtensions(Descriptor type, Set<Descriptor> seen) {
      if (type.isExtendable()) {
        throw new IllegalArgumentException(
            "Codec.protobuf can't store %s, which allows extensions: use ordinary fields"
                .formatted(type.getName()));
      }
      for (FieldDescriptor field : type.getFields()) {
        boolean isMessage = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
        if (isMessage && seen.add(field.getMessageType())) {
          requireNoExtensions(field.getMessageType(), seen);
        }
      }
    }

    @Override
    public void check(Object value, @Nullable Object checked, int maxNesting) throws IOException {
      Message message = (Message) value;
      values.requireReadable(message, (Message) checked, maxNesting);
      if (!message.isInitialized()) {
        throw new IOException("it lacks " + message.getInitializationErrorString());
      }
    }

    @Override
    public byte[] write(Object value) {
      return write((Message) value, /* sortsMaps= */ false);
    }

    static byte[] write(Message message, boolean sortsMaps) {
      byte[] bytes = new byte[1 + message.getSerializedSize()];
      bytes[0] = MESSAGE;
      CodedOutputStream out = CodedOutputStream.newInstance(bytes, 1, bytes.length - 1);
      if (sortsMaps) {
        out.useDeterministicSerialization();
      }
      try {
        message.writeTo(out);
      } catch (IOException e) {
        throw new AssertionError("the array has the message's size", e);
      }
      return bytes;
    }

    @Override
    public Object read(byte[] bytes, int maxNesting) throws IOException {
      if (bytes[0] != MESSAGE) {
        throw new IOException("it is a number, a Boolean or a string");
      }
      CodedInputStream in = CodedInputStream.newInstance(bytes, 1, bytes.length - 1);
      in.setRecursionLimit(maxNesting);
      Message message = prototype.getParserForType().parseFrom(in);
      in.checkLastTagWas(0);
      ProtobufBytes.requireUnderstood(
          CodedInputStream.newInstance(bytes, 1, bytes.length - 1), message.getDescriptorForType());
      return message;
    }
  }
}
