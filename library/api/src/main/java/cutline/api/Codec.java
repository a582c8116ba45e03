package cutline.api;

import java.io.IOException;

/**
 * Converts an application's messages and state to and from bytes. Unless {@link #isProven} returns
 * true, the node decodes every value right after encoding it. If the decoded value differs from the
 * original, the call to the application that produced the value is undone.
 */
public interface Codec<S, M> {

  /**
   * Returns a codec that uses Jackson to encode values as JSON. Records and plain classes need no
   * annotations, but a sealed interface needs {@code @JsonTypeInfo(use = Id.NAME)}. If a value
   * can't be read back from its JSON (for example, a map whose keys are records), the call that
   * sends or saves the value fails. JSON with a field that the type lacks can't be decoded, unless
   * the field is {@code null} or the type has a getter with this name.
   *
   * @throws IllegalArgumentException if {@code state} or {@code message} is an interface or an
   *     abstract class without {@code @JsonTypeInfo}; collections and maps don't need this
   *     annotation
   */
  static <S, M> Codec<S, M> json(Class<S> state, Class<M> message) {
    Dependencies.require();
    return new JsonCodec<>(state, message);
  }

  /**
   * Returns whether tests have shown that every value survives encoding and decoding. If so, the
   * process skips its own check, which is slow for many messages or a large state.
   */
  default boolean isProven() {
    return false;
  }

  /** Encodes a message. The result must not be larger than 60 KiB. */
  byte[] encodeMessage(M message);

  /**
   * Decodes a message, which may come from an attacker.
   *
   * @throws IOException if the bytes aren't a valid message
   */
  M decodeMessage(byte[] bytes) throws IOException;

  /** Encodes the application's state. Must be fast, because it is called for every commit. */
  byte[] encodeState(S state);

  /**
   * Decodes a state, which may come from an attacker.
   *
   * @throws IOException if the bytes aren't a valid state
   */
  S decodeState(byte[] bytes) throws IOException;

  /**
   * Encodes a value of {@linkplain Context#keyedState keyed state}. The default throws an {@link
   * UnsupportedOperationException}, which is enough for an application without keyed state.
   */
  default <V> byte[] encodeValue(V value, Class<V> type) {
    throw new UnsupportedOperationException("for keyed state, the codec needs encodeValue");
  }

  /**
   * Decodes a value of keyed state, which may come from an attacker. Must not return an object that
   * it has returned before, unless the object is immutable.
   *
   * @throws IOException if the bytes aren't a valid value of this type
   */
  default <V> V decodeValue(byte[] bytes, Class<V> type) throws IOException {
    throw new UnsupportedOperationException("for keyed state, the codec needs decodeValue");
  }
}
