package cutline.api;

import com.google.protobuf.Message;
import java.io.IOException;

/**
 * Converts an application's messages and state to and from bytes. Unless {@link
 * #skipsRoundTripCheck} returns true, the node decodes every value right after encoding it. If the
 * copy differs from the original, the call to the application that produced the value is undone.
 * The node compares records, arrays and collections by their content, and anything else with {@code
 * equals}.
 *
 * <p>A codec should decode only what it understands completely, and otherwise throw an {@link
 * IOException}, as {@link #json} and {@link #protobuf} do. The call then fails, the channel is
 * blocked, or the node doesn't start, and the bytes stay as they are.
 */
public interface Codec<S, M> {

  /**
   * Returns a codec that encodes values as JSON. It accepts only these types, at any depth:
   *
   * <ul>
   *   <li>records, of which it stores the components;
   *   <li>sealed interfaces with Jackson's {@code @JsonTypeInfo(use = Id.NAME)};
   *   <li>arrays, {@code Optional}, and Java's collections and maps, whose keys must be plain
   *       values;
   *   <li>plain values: primitives and their wrappers, strings, enums, {@code BigInteger}, {@code
   *       BigDecimal}, {@code UUID}, {@code URI} and the values of {@code java.time}.
   * </ul>
   *
   * <p>JSON can't be decoded if that would lose or change any of it: for example, a field that the
   * record lacks (unless it is {@code null}), or a number that doesn't fit. A missing field becomes
   * {@code null}, zero or {@code false}. An enum is stored by its name. Of Jackson's annotations,
   * only those for subtypes and {@code @JsonAlias} are allowed. A record's constructor must return
   * the same components whenever it gets its own back, in every JVM.
   *
   * @throws IllegalArgumentException if {@code state} or {@code message} is or contains any other
   *     type. The type of a keyed value is checked when a call first reads or writes such a value
   */
  static <S, M> Codec<S, M> json(Class<S> state, Class<M> message) {
    Dependencies.requireProtobuf();
    Dependencies.requireJackson();
    return new JsonCodec<>(state, message);
  }

  /**
   * Returns a codec for message classes that {@code protoc} has generated. A keyed value can also
   * be a string, a {@code Boolean}, a boxed number, a {@code BigInteger} or a {@code BigDecimal}.
   * Any other type gets an {@link IllegalArgumentException} when a call first writes such a value.
   *
   * <p>Bytes can't be decoded if they have a field, a {@code oneof} case or an enum value that the
   * class doesn't know, or a value that doesn't fit its field. A value that has such content, or a
   * string that isn't valid Unicode, can't be encoded. Messages can be nested 100 levels deep, and
   * states and keyed values 200. A node checks all this without decoding what it has encoded.
   *
   * <p>This codec and {@link #json} refuse each other's bytes. To change from one to the other, see
   * {@link GlobalSnapshot#convert}.
   *
   * @throws IllegalArgumentException if {@code state} or {@code message} isn't a generated class,
   *     allows extensions, or its module doesn't export it to {@code cutline.api}
   */
  static <S extends Message, M extends Message> Codec<S, M> protobuf(
      Class<S> state, Class<M> message) {
    Dependencies.requireProtobuf();
    return new ProtobufCodec<>(state, message);
  }

  /**
   * Returns whether to skip the check that each encoded value decodes to an equal one. The check is
   * slow for many messages or a large state, but skip it only if tests cover all your values.
   */
  default boolean skipsRoundTripCheck() {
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
