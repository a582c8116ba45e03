package cutline.runtime;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * A secret that a user's programs share, so that they can prove to each other that they belong to
 * the same user. The secret is stored in a file that only the user can read.
 */
public final class UserKey {

  /** Size of a signature, in bytes. */
  public static final int SIGNATURE = 32;

  private static final String ALGORITHM = "HmacSHA256";

  private static final Pattern SIGNED =
      Pattern.compile("(.*),\"hmac\":\"([0-9a-f]{64})\"}", Pattern.DOTALL);

  private static final List<PosixFilePermission> READABLE_BY_OTHERS =
      List.of(PosixFilePermission.GROUP_READ, PosixFilePermission.OTHERS_READ);

  private final Path file;

  public UserKey(Path file) {
    this.file = file;
  }

  /**
   * Returns the key of the current user. The environment variable {@code CUTLINE_KEY} names the key
   * file, which is {@code ~/.cutline/key} by default. Returns {@code null} if the variable is set
   * to {@code none}, which means that all users of this machine count as one user.
   */
  public static @Nullable UserKey ofThisUser() {
    String chosen = System.getenv("CUTLINE_KEY");
    if (chosen == null || chosen.isEmpty()) {
      return new UserKey(Path.of(System.getProperty("user.home"), ".cutline", "key"));
    }
    return chosen.equals("none") ? null : new UserKey(Path.of(chosen));
  }

  /**
   * Signs bytes with the key in the key file, which is created if it doesn't exist.
   *
   * @throws IOException if the key file can't be used; the message says what to do
   */
  public byte[] sign(byte[] text) throws IOException {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(read(), ALGORITHM));
      return mac.doFinal(text);
    } catch (GeneralSecurityException e) {
      throw new AssertionError("every JVM supports " + ALGORITHM, e);
    }
  }

  /**
   * Adds the field {@code hmac} to the end of a JSON object. Only this key can produce its value.
   *
   * @throws IOException if the key file can't be used; the message says what to do
   */
  public String signJson(String object) throws IOException {
    String open = object.substring(0, object.length() - 1);
    return "%s,\"hmac\":\"%s\"}".formatted(open, hmac(open));
  }

  /** Returns whether {@link #signJson} has returned this JSON object. */
  public boolean hasSigned(String object) throws IOException {
    Matcher signed = SIGNED.matcher(object);
    return signed.matches() && hmac(signed.group(1)).equals(signed.group(2));
  }

  private String hmac(String open) throws IOException {
    return HexFormat.of().formatHex(sign(open.getBytes(StandardCharsets.UTF_8)));
  }

  /** Reads the key file for every signature, because the file may have been replaced. */
  private byte[] read() throws IOException {
    try {
      if (!Files.exists(file)) {
        make();
      }
      if (Files.getPosixFilePermissions(file).stream().anyMatch(READABLE_BY_OTHERS::contains)) {
        throw new IOException("other users can read it; run `chmod 600` on it");
      }
      byte[] key = Files.readAllBytes(file);
      if (key.length < SIGNATURE) {
        throw new IOException(
            "it is too short to be a key; delete it, and a new one will be created");
      }
      return key;
    } catch (IOException e) {
      String why =
          switch (e) {
            case NoSuchFileException unused -> "its directory doesn't exist";
            case AccessDeniedException unused -> "permission denied";
            default -> e.getMessage();
          };
      throw new IOException(
          "the key file %s can't be used: %s (to use a different file, set CUTLINE_KEY)"
              .formatted(file, why),
          e);
    }
  }

  /**
   * Writes the new key to a temporary file before linking it to its final name, so that other
   * programs never read an incomplete key.
   */
  private void make() throws IOException {
    Path directory = file.toAbsolutePath().getParent();
    Files.createDirectories(
        directory,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    Path made = Files.createTempFile(directory, "key", "");
    try {
      byte[] key = new byte[SIGNATURE];
      new SecureRandom().nextBytes(key);
      Files.write(made, key, StandardOpenOption.SYNC);
      Files.createLink(file, made);
    } catch (FileAlreadyExistsException e) {
      // Another program has just created the key file, so use the key in that file.
    } finally {
      Files.delete(made);
    }
  }
}
