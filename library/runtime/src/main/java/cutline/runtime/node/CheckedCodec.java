package cutline.runtime.node;

import cutline.runtime.MalformedException;
import cutline.runtime.MessageCodec;
import cutline.runtime.keyed.Immutable;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Checks that an application's codec can decode what it has encoded. If the decoded value differs
 * from the original, encoding throws an {@link IllegalArgumentException}. Exceptions thrown while
 * decoding become {@link MalformedException}s.
 */
final class CheckedCodec<S, M> implements MessageCodec<S, M> {

  private final MessageCodec<S, M> codec;
  private final boolean isProven;
  private final Format<S> states;
  private final Format<M> messages;

  /** The state that was encoded last, if it is immutable; otherwise {@code null}. */
  private @Nullable S lastState;

  private byte[] lastEncoded = {};

  CheckedCodec(MessageCodec<S, M> codec) {
    this.codec = codec;
    isProven = codec.isProven();
    states = new Format<>("a state", codec::encodeState, codec::decodeState);
    messages = new Format<>("a message", codec::encodeMessage, codec::decodeMessage);
  }

  @Override
  public boolean isProven() {
    return isProven;
  }

  @Override
  public byte[] encodeMessage(M message) {
    return isProven ? messages.encoder.apply(message) : messages.encode(message);
  }

  @Override
  public M decodeMessage(byte[] bytes) throws MalformedException {
    return decode(messages.decoder, bytes);
  }

  @Override
  public byte[] encodeState(S state) {
    if (isProven) {
      return states.encoder.apply(state);
    }
    if (lastState == null || !Immutable.isSame(lastState, state)) {
      lastEncoded = states.encode(state);
      lastState = Immutable.is(state) ? state : null;
    }
    return lastEncoded;
  }

  @Override
  public S decodeState(byte[] bytes) throws MalformedException {
    return decode(states.decoder, bytes);
  }

  @Override
  public <V> byte[] encodeValue(V value, Class<V> type) {
    return isProven ? codec.encodeValue(value, type) : values(type).encode(value);
  }

  @Override
  public <V> V decodeValue(byte[] bytes, Class<V> type) throws MalformedException {
    return decode(each -> codec.decodeValue(each, type), bytes);
  }

  private static <T> T decode(Decoder<T> decoder, byte[] bytes) throws MalformedException {
    try {
      return decoder.decode(bytes);
    } catch (RuntimeException | StackOverflowError | LinkageError e) {
      throw new MalformedException("the codec can't read it: " + e, e);
    }
  }

  private <V> Format<V> values(Class<V> type) {
    return new Format<>(
        "a value",
        value -> codec.encodeValue(value, type),
        bytes -> codec.decodeValue(bytes, type));
  }

  private interface Decoder<T> {
    T decode(byte[] bytes) throws MalformedException;
  }

  private final class Format<T> {

    private final String what;
    private final Function<T, byte[]> encoder;
    private final Decoder<T> decoder;

    /** The last value that passed the check. An unchanged state needn't be checked again. */
    private @Nullable T tried;

    private byte[] triedBytes = {};

    Format(String what, Function<T, byte[]> encoder, Decoder<T> decoder) {
      this.what = what;
      this.encoder = encoder;
      this.decoder = decoder;
    }

    byte[] encode(@Nullable T value) {
      if (value == null) {
        throw new IllegalArgumentException(what + " can't be null");
      }
      try {
        byte[] encoded = encoder.apply(value).clone(); // The codec may reuse its buffer.
        if (Arrays.equals(encoded, triedBytes) && value.equals(tried)) {
          return encoded;
        }
        T copy = decode(decoder, encoded);
        if (!isFaithful(value, encoded, copy)) {
          throw new MalformedException("it comes back as " + copy + ", which is different");
        }
        tried = value;
        triedBytes = encoded;
        return encoded;
      } catch (MalformedException | RuntimeException | StackOverflowError | LinkageError e) {
        throw new IllegalArgumentException(
            "%s of type %s can't be written and read back: %s"
                .formatted(
                    what,
                    value.getClass().getTypeName(),
                    e instanceof MalformedException ? e.getMessage() : e),
            e);
      }
    }

    /** An exact copy of an immutable value has lost nothing, so it needn't be encoded again. */
    private boolean isFaithful(T value, byte[] encoded, T copy) throws MalformedException {
      return (Immutable.is(value) && Immutable.isSame(value, copy))
          || (hasSameEncoding(value, encoded, copy) && hasSameContent(value, encoded, copy));
    }

    /** Ignores a difference that even two copies show, because it says nothing about the codec. */
    private boolean hasSameContent(T value, byte[] encoded, T copy) throws MalformedException {
      return SameContent.of(value, copy) || !SameContent.of(copy, decoder.decode(encoded));
    }

    /**
     * Finds losses that a class's {@code equals} overlooks. The copy may have another encoding than
     * the original only if the codec adds random bytes, or if a set or map has changed its order.
     */
    private boolean hasSameEncoding(T value, byte[] encoded, T copy) {
      byte[] again = encoder.apply(copy);
      if (Arrays.equals(encoded, again) || !Arrays.equals(encoded, encoder.apply(value))) {
        return true;
      }
      Optional<Object> content = codec.unordered(encoded);
      return content.isPresent()
          ? content.equals(codec.unordered(again))
          : encoded.length == again.length && SameContent.inEveryField(value, copy);
    }
  }
}
