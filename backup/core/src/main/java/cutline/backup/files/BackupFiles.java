package cutline.backup.files;

import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** The files in a backup's directory. */
public record BackupFiles(Path directory) {

  public BackupException damaged(String name, String how) {
    return new BackupException(
        Kind.DAMAGED, "%s %s: use another backup or copy".formatted(file(name), how));
  }

  public Path file(String name) {
    return directory.resolve(name);
  }

  public String digest(String name) throws IOException {
    try (InputStream in = Files.newInputStream(file(name))) {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      in.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
      return HexFormat.of().formatHex(digest.digest());
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }
}
