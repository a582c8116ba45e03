package cutline.runtime.application;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import cutline.runtime.ReservedMaps;
import cutline.runtime.encoding.MessageCodec;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Encodes and hashes requests and replies. Stores and providers keep the hashes: never change them.
 */
final class RequestCodec {

  private static final int HASH_BYTES = 16;

  private RequestCodec() {}

  static <M> ByteString encode(MessageCodec<?, M> codec, M message) {
    return ByteString.copyFrom(ReservedMaps.requireFit(codec.encodeMessage(message)));
  }

  /** Hashes a message for a service, or with an empty {@code service}, from a client. */
  static <M> byte[] hash(MessageCodec<?, M> codec, String service, String key, M message) {
    try {
      MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
      sha256.update((service + " " + key + " ").getBytes(UTF_8));
      return Arrays.copyOf(sha256.digest(codec.canonicalForm(message)), HASH_BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every Java platform has SHA-256", e);
    }
  }

  /** Returns the id that a service passes on. */
  static <M> String id(MessageCodec<?, M> codec, String service, String key, M message) {
    return key + "." + HexFormat.of().formatHex(hash(codec, service, key, message));
  }

  /** Returns a positive number that is the same for an id in every process. */
  static long number(String id) {
    return 1 + HexFormat.fromHexDigitsToLong(id, id.length() - 12, id.length());
  }
}
