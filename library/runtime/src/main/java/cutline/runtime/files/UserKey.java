package cutline.runtime.files;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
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

  /** The file may be replaced while a process runs, so it is read again after a second. */
  private static final long REREAD_INTERVAL = Duration.ofSeconds(1).toNanos();

  /** The key file, or {@code null} if the key is kept in the temporary directory. */
  private final @Nullable Path chosen;

  /**
   * Signs with the key that was read at {@link #readAt}; {@code null} before the first signature.
   */
  private @Nullable Mac mac;

  private long readAt;

  /** Uses the key in this file, which is created when it is first needed. */
  public UserKey(Path file) {
    this.chosen = file;
  }

  private UserKey() {
    this.chosen = null;
  }

  /**
   * Returns the key of the current user. The environment variable {@code CUTLINE_KEY} names the key
   * file, which is {@code ~/.cutline/key} by default.
   *
   * <p>If that default can't be made private, the key is {@code cutline-USER/key} in the temporary
   * directory. The same goes for a user with neither a name nor a writable home directory, as in
   * some containers.
   */
  public static UserKey ofThisUser() {
    String chosen = System.getenv("CUTLINE_KEY");
    return chosen == null || chosen.isEmpty()
        ? ofHome(Path.of(System.getProperty("user.home")))
        : new UserKey(Path.of(chosen));
  }

  static UserKey ofHome(Path home) {
    Path file = home.resolve(".cutline").resolve("key");
    boolean hasHome = home.isAbsolute() && (Files.isWritable(home) || Files.exists(file));
    try {
      return (PrivateFiles.isNameless() && !hasHome) || PrivateFiles.staysExposed(file)
          ? new UserKey()
          : new UserKey(file);
    } catch (IOException e) {
      return new UserKey(file); // Using this file will report the problem.
    }
  }

  /** Returns the key file. It doesn't exist until the key is first used. */
  public Path file() throws IOException {
    return chosen == null ? PrivateFiles.temporary("cutline-").resolve("key") : chosen;
  }

  /**
   * Signs bytes with the key in the key file, which is created if it doesn't exist.
   *
   * @throws IOException if the key file can't be used; the message says what to do
   */
  public synchronized byte[] sign(byte[] text) throws IOException {
    try {
      if (mac == null || System.nanoTime() - readAt > REREAD_INTERVAL) {
        SecretKeySpec key = new SecretKeySpec(read(), ALGORITHM);
        mac = Mac.getInstance(ALGORITHM);
        mac.init(key);
        readAt = System.nanoTime();
      }
      return mac.doFinal(text);
    } catch (GeneralSecurityException e) {
      throw new AssertionError("every JVM supports " + ALGORITHM, e);
    }
  }

  private byte[] read() throws IOException {
    Path file = file();
    Path directory = file.toAbsolutePath().resolveSibling("");
    try {
      if (chosen == null) {
        PrivateFiles.claim(directory);
      }
      if (!Files.exists(file)) {
        make(directory, file);
      }
      if (chosen == null && PrivateFiles.isExposed(file)) {
        throw new IOException("other users have access to it");
      }
      PrivateFiles.requirePrivate(file);
      byte[] key = Files.readAllBytes(file);
      if (key.length < SIGNATURE) {
        throw new IOException(
            "it is too short to be a key; delete it, and a new one will be created");
      }
      return key;
    } catch (IOException e) {
      throw new IOException(
          "the key file %s can't be used: %s (to use a different file, set CUTLINE_KEY)"
              .formatted(file, FileErrors.whyNotWritten(e)),
          e);
    }
  }

  /**
   * Writes the new key to a temporary file before linking it to its final name, so that other
   * programs never read an incomplete key.
   */
  private static void make(Path directory, Path file) throws IOException {
    PrivateFiles.createDirectories(directory);
    Path made = Files.createTempFile(directory, "key", "");
    try {
      byte[] key = new byte[SIGNATURE];
      new SecureRandom().nextBytes(key);
      PrivateFiles.tryRestrict(made);
      Files.write(made, key, StandardOpenOption.SYNC);
      try {
        Files.createLink(file, made);
      } catch (FileSystemException e) {
        // Some file systems have no links. A move also fails if the file exists, but not
        // atomically.
        Files.move(made, file);
      }
    } catch (FileAlreadyExistsException e) {
      // Another program has just created the key file, so use the key in that file.
    } finally {
      Files.deleteIfExists(made);
    }
  }
}
