package cutline.runtime.node;

import cutline.runtime.DueTime;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.MessageCodec;
import cutline.runtime.keyed.Values;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Checks that an application's codec can decode what it has encoded. If the decoded value differs
 * from the original, encoding throws an {@link IllegalArgumentException}. Exceptions thrown while
 * decoding become {@link MalformedException}s. Timers bypass the application's codec.
 */
public final class CheckedCodec<S, M> implements MessageCodec<S, M> {

  private final MessageCodec<S, M> codec;
  private final MessageCodec<S, M> readBack;
  private final boolean skipsRoundTripCheck;

  /** The state that was encoded last, if it is immutable; otherwise {@code null}. */
  private @Nullable S lastState;

  private byte[] lastEncoded = {};

  /** Wraps a codec. The result must be used by only one thread at a time. */
  public CheckedCodec(MessageCodec<S, M> codec) {
    this.codec = codec;
    readBack = codec.forOwnBytes();
    skipsRoundTripCheck = codec.skipsRoundTripCheck();
  }

  @Override
  public boolean skipsRoundTripCheck() {
    return skipsRoundTripCheck;
  }

  @Override
  public void checkState(S state) {
    codec.checkState(state);
  }

  @Override
  public <V> boolean isEncodedAs(V value, Class<V> type, byte[] bytes) {
    try {
      return codec.isEncodedAs(value, type, bytes);
    } catch (RuntimeException | StackOverflowError | LinkageError e) {
      return false; // The caller then tries encodeValue, which reports what is wrong.
    }
  }

  @Override
  public byte[] encodeMessage(M message) {
    return encode("a message", message, codec::encodeMessage, readBack::decodeMessage);
  }

  @Override
  public byte[] canonicalForm(M message) {
    return codec.canonicalForm(message);
  }

  @Override
  public M decodeMessage(byte[] bytes) throws MalformedException {
    return decode(codec::decodeMessage, bytes);
  }

  @Override
  public byte[] encodeState(S state) {
    if (skipsRoundTripCheck) {
      return codec.encodeState(state);
    }
    if (lastState == null || !Values.isSame(lastState, state)) {
      lastEncoded = encode("a state", state, codec::encodeState, readBack::decodeState);
      lastState = Values.isImmutable(state, lastState) ? state : null;
    }
    return lastEncoded;
  }

  @Override
  public S decodeState(byte[] bytes) throws MalformedException {
    return decode(codec::decodeState, bytes);
  }

  @Override
  public <V> byte[] encodeValue(V value, Class<V> type) {
    if (value instanceof DueTime due) {
      return due.encode();
    }
    return encode(
        "a value",
        value,
        each -> codec.encodeValue(each, type),
        bytes -> readBack.decodeValue(bytes, type));
  }

  @Override
  public <V> V decodeValue(byte[] bytes, Class<V> type) throws MalformedException {
    if (type == DueTime.class) {
      return type.cast(DueTime.decode(bytes));
    }
    return decode(each -> codec.decodeValue(each, type), bytes);
  }

  private static <T> T decode(Decoder<T> decoder, byte[] bytes) throws MalformedException {
    try {
      return decoder.decode(bytes);
    } catch (MalformedException e) {
      throw e;
    } catch (Exception | StackOverflowError | LinkageError e) {
      throw new MalformedException("the codec can't read it: " + e, e);
    }
  }

  private interface Decoder<T> {
    T decode(byte[] bytes) throws MalformedException;
  }

  private <T> byte[] encode(
      String what, @Nullable T value, Function<T, byte[]> encoder, Decoder<T> decoder) {
    if (value == null) {
      throw new IllegalArgumentException(what + " can't be null");
    }
    if (skipsRoundTripCheck) {
      return encoder.apply(value);
    }
    try {
      byte[] encoded = encoder.apply(value).clone(); // The codec may reuse its buffer.
      T copy = decode(decoder, encoded);
      if (!Values.isSame(value, copy)) {
        throw new MalformedException(
            "it comes back as %s, which is different (is a field, a comparator or equals missing?)"
                .formatted(copy));
      }
      return encoded;
    } catch (Exception | StackOverflowError | LinkageError e) {
      throw new IllegalArgumentException(
          "%s of type %s can't be written and read back: %s"
              .formatted(
                  what,
                  value.getClass().getTypeName(),
                  e instanceof MalformedException ? e.getMessage() : e),
          e);
    }
  }
}
