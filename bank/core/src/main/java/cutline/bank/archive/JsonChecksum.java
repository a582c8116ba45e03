package cutline.bank.archive;

import cutline.bank.config.ConfigurationException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Adds a checksum, {@code sha256}, to the end of a JSON object. docs/formats.md shows how to verify
 * it in a shell.
 */
final class JsonChecksum {

  private static final Pattern SEALED =
      Pattern.compile("(.*),\"sha256\":\"[0-9a-f]{64}\"}\n", Pattern.DOTALL);

  private JsonChecksum() {}

  static byte[] seal(String object) {
    String open = object.substring(0, object.length() - 1);
    return "%s,\"sha256\":\"%s\"}\n".formatted(open, digest(open)).getBytes(StandardCharsets.UTF_8);
  }

  static String open(String file, byte[] line) throws ConfigurationException {
    Matcher sealed = SEALED.matcher(new String(line, StandardCharsets.UTF_8));
    if (!sealed.matches()) {
      throw new ConfigurationException(
          file + " does not end with a checksum; it is truncated, or not an archived snapshot");
    }
    String object = sealed.group(1) + "}";
    // Compare bytes, because different invalid bytes decode to the same text.
    if (!Arrays.equals(seal(object), line)) {
      throw new ConfigurationException(
          file + " does not match its checksum; it was damaged or changed");
    }
    return object;
  }

  static String digest(String open) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      return HexFormat.of()
          .formatHex(digest.digest((open + "}\n").getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every Java platform has SHA-256", e);
    }
  }
}
