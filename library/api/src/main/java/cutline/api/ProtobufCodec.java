package cutline.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The codec that {@link Codec#protobuf} returns. Protocol Buffers can parse foreign bytes without
 * an error, so each value starts with a byte that no JSON starts with.
 */
final class ProtobufCodec<S, M> implements Codec<S, M> {

  /** The first byte of a generated class. Its usual encoding follows. */
  private static final byte MESSAGE = 1;

  /** The first byte of a number, a boolean or a string. Its text follows, in UTF-8. */
  private static final byte TEXT = 2;

  private static final int MAX_NESTING = 100;

  /** A program may wrap a peer's message in a state or a keyed value, which must stay readable. */
  private static final int MAX_STORED_NESTING = 2 * MAX_NESTING;

  /** Parsing a number takes quadratic time. */
  private static final int MAX_DIGITS = 1_000;

  private static final Map<Class<?>, Function<String, ?>> TEXT_PARSERS =
      Map.of(
          String.class, text -> text,
          Boolean.class, ProtobufCodec::parseBoolean,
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
    byte[] write(Object value, int maxNesting) throws IOException;

    Object read(byte[] bytes, int maxNesting) throws IOException;
  }

  private final Class<S> state;
  private final Class<M> message;
  private final boolean skipsRoundTripCheck;
  private final Map<Class<?>, Format> formats = new ConcurrentHashMap<>();

  ProtobufCodec(Class<S> state, Class<M> message) {
    this.state = state;
    this.message = message;
    // Without the check, the node encodes its state only at the commit, too late to undo a call.
    this.skipsRoundTripCheck = !Generated.of(state).canBeInvalid();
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
  public boolean skipsRoundTripCheck() {
    return skipsRoundTripCheck;
  }

  @Override
  public byte[] encodeMessage(M value) {
    return encode(value, message, MAX_NESTING);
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

  private <V> byte[] encode(V value, Class<V> type, int maxNesting) {
    try {
      return format(type).write(type.cast(value), maxNesting);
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

  /** {@link Boolean#valueOf} would read any other text as {@code false}. */
  private static Boolean parseBoolean(String text) {
    if (!text.equals("true") && !text.equals("false")) {
      throw new IllegalArgumentException();
    }
    return Boolean.valueOf(text);
  }

  private record Text(Function<String, ?> parser, int maxLength) implements Format {

    @Override
    public byte[] write(Object value, int maxNesting) throws IOException {
      String text = (char) TEXT + value.toString();
      byte[] bytes = text.getBytes(UTF_8);
      if (!new String(bytes, UTF_8).equals(text)) {
        throw new IOException("it isn't valid Unicode");
      }
      requireLength(bytes);
      return bytes;
    }

    private void requireLength(byte[] bytes) throws IOException {
      if (bytes.length - 1 > maxLength) {
        throw new IOException("it has more than %d digits".formatted(maxLength));
      }
    }

    @Override
    public Object read(byte[] bytes, int maxNesting) throws IOException {
      if (bytes[0] != TEXT) {
        throw new IOException("it is a generated class");
      }
      requireLength(bytes);
      ByteBuffer text = ByteBuffer.wrap(bytes).position(1);
      try {
        return parser.apply(UTF_8.newDecoder().decode(text).toString());
      } catch (IllegalArgumentException e) {
        throw new IOException("it is a string, or another type of plain value", e);
      }
    }
  }

  private record Generated(Message prototype, boolean canBeInvalid) implements Format {

    static Generated of(Class<?> type) {
      String refusal = "Codec.protobuf can't store " + type.getSimpleName();
      try {
        if (type.getMethod("getDefaultInstance").invoke(null) instanceof Message prototype) {
          return new Generated(prototype, canBeInvalid(prototype.getDescriptorForType()));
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

    /**
     * Returns whether a value of this type can lack a required field, or be nested too deeply. In
     * practice, only a type that contains itself can exceed that limit.
     */
    private static boolean canBeInvalid(Descriptor type) {
      boolean hasRequiredField = false;
      Set<Descriptor> level = Set.of(type);
      for (int depth = 0; depth <= MAX_NESTING && !level.isEmpty(); depth++) {
        level.forEach(Generated::requireNoExtensions);
        List<FieldDescriptor> fields =
            level.stream().flatMap(each -> each.getFields().stream()).toList();
        hasRequiredField |= fields.stream().anyMatch(FieldDescriptor::isRequired);
        level =
            fields.stream()
                .filter(field -> field.getJavaType() == FieldDescriptor.JavaType.MESSAGE)
                .map(FieldDescriptor::getMessageType)
                .collect(Collectors.toSet());
      }
      return hasRequiredField || !level.isEmpty();
    }

    /** Without a registry, an extension would be read back as if it weren't set. */
    private static void requireNoExtensions(Descriptor type) {
      if (type.isExtendable()) {
        throw new IllegalArgumentException(
            "Codec.protobuf can't store %s, which allows extensions: use ordinary fields"
                .formatted(type.getName()));
      }
    }

    @Override
    public byte[] write(Object value, int maxNesting) throws IOException {
      Message message = (Message) value;
      if (!message.isInitialized()) {
        throw new IOException("it lacks " + message.getInitializationErrorString());
      }
      byte[] bytes = new byte[1 + message.getSerializedSize()];
      bytes[0] = MESSAGE;
      message.writeTo(CodedOutputStream.newInstance(bytes, 1, bytes.length - 1));
      if (canBeInvalid) {
        read(bytes, maxNesting); // Otherwise, the node could store a value that it can't read.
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
      return message;
    }
  }
}
