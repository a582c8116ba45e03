package cutline.runtime.application;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import cutline.runtime.channel.WireMessages;
import cutline.runtime.encoding.MessageCodec;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Checks, encodes and hashes requests and replies. Stores and providers keep the hashes: never
 * change them.
 *
 * <p>A refusal in {@code deliver} blocks a channel for all clients. So whatever comes from outside
 * has a lower limit than everything that the application can do with it.
 */
final class RequestCodec {

  /** For a client's request and a service's answer. A keyed value may have 56 KiB. */
  private static final int MAX_INCOMING_BYTES = 55 * 1024;

  /** A key becomes part of an id, which must fit into an HTTP header. Providers allow 255 bytes. */
  private static final int MAX_CLIENT_KEY = 200;

  /** Leaves room to derive a key from a client's, as in {@code "refund-" + key}. */
  private static final int MAX_SERVICE_KEY = 512;

  private static final int HASH_BYTES = 16;

  private RequestCodec() {}

  static void requireClientKey(String key) {
    requireKey(key, MAX_CLIENT_KEY);
  }

  /** Returns the key of a request to a service as its id has it. A long one ends in its hash. */
  static String serviceKey(String key) {
    requireKey(key, MAX_SERVICE_KEY);
    return key.length() <= MAX_CLIENT_KEY
        ? key
        : key.substring(0, MAX_CLIENT_KEY - 2 * HASH_BYTES)
            + HexFormat.of().formatHex(hash(key, new byte[0]));
  }

  static boolean isClientKey(String key) {
    return isKey(key, MAX_CLIENT_KEY);
  }

  private static boolean isKey(String key, int maxLength) {
    boolean isValid = key != null && !key.isEmpty() && key.length() <= maxLength;
    for (int i = 0; isValid && i < key.length(); i++) {
      isValid = key.charAt(i) > ' ' && key.charAt(i) <= '~';
    }
    return isValid;
  }

  private static void requireKey(String key, int maxLength) {
    if (!isKey(key, maxLength)) {
      throw new IllegalArgumentException(
          "the key of a request must have 1 to %d ASCII characters and no spaces"
              .formatted(maxLength));
    }
  }

  /** Encodes a reply, or a request to a service. These may be as large as any message. */
  static <M> ByteString encode(MessageCodec<?, M> codec, M message) {
    return ByteString.copyFrom(WireMessages.requireFit(codec.encodeMessage(message)));
  }

  /** Encodes a client's request, or a service's answer. */
  static <M> ByteString encodeIncoming(MessageCodec<?, M> codec, M message) {
    byte[] encoded = codec.encodeMessage(message);
    if (encoded.length > MAX_INCOMING_BYTES) {
      throw new IllegalArgumentException(
          "the request or answer has %d bytes, but the maximum is %d"
              .formatted(encoded.length, MAX_INCOMING_BYTES));
    }
    return ByteString.copyFrom(encoded);
  }

  /** Hashes a message for a service, or with an empty {@code service}, from a client. */
  static <M> byte[] hash(MessageCodec<?, M> codec, String service, String key, M message) {
    return hash(service + " " + key + " ", codec.canonicalForm(message));
  }

  private static byte[] hash(String prefix, byte[] content) {
    try {
      MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
      sha256.update(prefix.getBytes(UTF_8));
      return Arrays.copyOf(sha256.digest(content), HASH_BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every Java platform has SHA-256", e);
    }
  }

  /** Returns the id that a service passes on. */
  static <M> String id(MessageCodec<?, M> codec, String service, String key, M message) {
    return key + "." + HexFormat.of().formatHex(hash(codec, service, key, message));
  }
}
