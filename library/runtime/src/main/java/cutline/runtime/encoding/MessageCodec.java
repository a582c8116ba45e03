package cutline.runtime.encoding;

import cutline.runtime.Sender;

/**
 * Converts an application's messages and state to and from bytes. Unless {@link
 * #skipsRoundTripCheck} returns true, the process decodes every value right after encoding it. If
 * the decoded value differs from the original, the call to the application that produced the value
 * is undone.
 */
public interface MessageCodec<S, M> {

  /**
   * Returns whether to skip the check that each encoded value decodes to an equal one. The check is
   * slow for many messages or a large state, but skip it only if tests cover all your values.
   */
  default boolean skipsRoundTripCheck() {
    return false;
  }

  /**
   * Checks the state after each call to the application, so that an exception can undo the call.
   * Without the round-trip check, the state is encoded only at the commit, which is too late.
   */
  default void checkState(S state) {}

  /**
   * Returns whether a keyed value is certainly still what {@code bytes} hold, so that it needs no
   * check. If a codec might leave out a field, it must return {@code false}: equal encodings would
   * hide a change to that field, and the change would be lost.
   */
  default <V> boolean isEncodedAs(V value, Class<V> type, byte[] bytes) {
    return false;
  }

  /** Returns the codec for the round-trip check, which may trust the bytes that it decodes. */
  default MessageCodec<S, M> forOwnBytes() {
    return this;
  }

  /** Encodes a message. The result must not be larger than 60 KiB. */
  byte[] encodeMessage(M message);

  /**
   * Returns bytes that are the same for equal messages, if possible even after their type has
   * gained a field, and that differ for all others. The message has been encoded before.
   */
  default byte[] canonicalForm(M message) {
    return encodeMessage(message);
  }

  /**
   * Decodes a message, which may come from an attacker.
   *
   * @throws MalformedException if the bytes aren't a valid message
   */
  M decodeMessage(byte[] bytes) throws MalformedException;

  /** Encodes the application's state. Must be fast, because it is called for every commit. */
  byte[] encodeState(S state);

  /**
   * Decodes a state, which may come from an attacker.
   *
   * @throws MalformedException if the bytes aren't a valid state
   */
  S decodeState(byte[] bytes) throws MalformedException;

  /**
   * Encodes a value of {@linkplain Sender#keyedState keyed state}. The default throws an {@link
   * UnsupportedOperationException}, which is enough for an application without keyed state.
   */
  default <V> byte[] encodeValue(V value, Class<V> type) {
    throw new UnsupportedOperationException("for keyed state, the codec needs encodeValue");
  }

  /**
   * Decodes a value of keyed state, which may come from an attacker. Must not return an object that
   * it has returned before, unless the object is immutable.
   *
   * @throws MalformedException if the bytes aren't a valid value of this type
   */
  default <V> V decodeValue(byte[] bytes, Class<V> type) throws MalformedException {
    throw new UnsupportedOperationException("for keyed state, the codec needs decodeValue");
  }
}
