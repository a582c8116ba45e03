package cutline.backup.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import cutline.backup.model.BackupException;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Collections;
import java.util.HexFormat;
import java.util.function.Consumer;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The secret that signs manifests. A restore runs a backup's SQL, so its author matters.
 *
 * @param isNamed whether the user has chosen this file
 */
public record SigningKey(Path file, boolean isNamed) {

  private static final int SIZE = 32;
  private static final String ALGORITHM = "HmacSHA256";
  private static final String FIELD = ",\"hmac\":\"";
  private static final String ELSEWHERE =
      "set CUTLINE_KEY to a file on a file system that keeps it private";

  /** Returns the file that {@code CUTLINE_KEY} names, or else {@code ~/.cutline/key}. */
  public static SigningKey ofThisUser() {
    String chosen = requireNonNullElse(System.getenv("CUTLINE_KEY"), "");
    return new SigningKey(
        chosen.isEmpty()
            ? Path.of(System.getProperty("user.home"), ".cutline", "key")
            : Path.of(chosen),
        !chosen.isEmpty());
  }

  /** Creates the key if it is missing, and checks that it works. */
  public void prepare(Consumer<String> progress) throws BackupException {
    try {
      if (Files.notExists(file)) {
        create();
        progress.accept(
            "Created the key %s. Keep a copy: you need it to verify and restore your backups."
                .formatted(file));
      }
    } catch (IOException e) {
      throw unusable(e);
    }
    sign("{}");
  }

  private void create() throws IOException {
    Path directory = Files.createDirectories(file.toAbsolutePath().resolveSibling(""));
    Path draft = Files.createTempFile(directory, "key", "");
    try {
      if (isExposed(draft)) {
        throw new IOException("it can't be made private there; " + ELSEWHERE);
      }
      Files.write(draft, new SecureRandom().generateSeed(SIZE), StandardOpenOption.SYNC);
      try {
        Files.createLink(file, draft);
      } catch (FileSystemException e) {
        // Some file systems have no links. A move also fails if the file exists, but not
        // atomically.
        Files.move(draft, file);
      }
    } catch (FileAlreadyExistsException e) { // Another program has just created it.
    } finally {
      Files.deleteIfExists(draft);
    }
  }

  /** Adds the field {@code hmac} to the end of a JSON object. */
  public String sign(String object) throws BackupException {
    String open = object.substring(0, object.length() - 1);
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(read(), ALGORITHM));
      return open + FIELD + HexFormat.of().formatHex(mac.doFinal(open.getBytes(UTF_8))) + "\"}";
    } catch (IOException e) {
      throw unusable(e);
    } catch (GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }

  public boolean hasSigned(String object) throws BackupException {
    int field = object.lastIndexOf(FIELD);
    return field > 0
        && !Files.notExists(file)
        && MessageDigest.isEqual(
            sign(object.substring(0, field) + "}").getBytes(UTF_8), object.getBytes(UTF_8));
  }

  /** A group may read a key that the user has named, because Kubernetes mounts secrets that way. */
  private boolean isExposed(Path path) throws IOException {
    PosixFileAttributeView view = Files.getFileAttributeView(path, PosixFileAttributeView.class);
    return view != null
        && !Collections.disjoint(
            view.readAttributes().permissions(),
            PosixFilePermissions.fromString(isNamed ? "----w-rw-" : "---rw-rw-"));
  }

  private byte[] read() throws IOException {
    if (isExposed(file)) {
      throw new IOException(
          "other users have access to it; run `chmod 600` on it, or " + ELSEWHERE);
    }
    byte[] key = Files.readAllBytes(file);
    if (key.length < SIZE) {
      throw new IOException("it must have at least %d bytes".formatted(SIZE));
    }
    return key;
  }

  private BackupException unusable(IOException e) {
    return BackupException.ofFile("the key file %s (CUTLINE_KEY) can't be used".formatted(file), e);
  }
}
