package cutline.backup.files;

import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.stream.Stream;

/** The files in a backup's directory. */
public record BackupFiles(Path directory) {

  public BackupException damaged(String name, String how) {
    return new BackupException(
        Kind.DAMAGED, "%s %s: use another backup or copy".formatted(file(name), how));
  }

  public Path file(String name) {
    return directory.resolve(name);
  }

  /**
   * Returns the SHA-256 of a file. For a directory, it is that of the output of {@code sha256sum
   * *}.
   */
  public String digest(String name) throws IOException {
    if (!Files.isDirectory(file(name))) {
      return digestOfFile(file(name));
    }
    MessageDigest digest = sha256();
    try (Stream<Path> files = Files.list(file(name))) {
      for (Path file : files.sorted().toList()) {
        digest.update(
            "%s  %s\n"
                .formatted(digestOfFile(file), file.getFileName())
                .getBytes(StandardCharsets.UTF_8));
      }
    }
    return HexFormat.of().formatHex(digest.digest());
  }

  private static String digestOfFile(Path file) throws IOException {
    if (!Files.isRegularFile(file)) { // Reading a device or a pipe might never end.
      throw new IOException(file + " is not a regular file");
    }
    MessageDigest digest = sha256();
    Files.copy(file, new DigestOutputStream(OutputStream.nullOutputStream(), digest));
    return HexFormat.of().formatHex(digest.digest());
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }

  /** Returns the bytes in a file or a directory, which may still be changing. */
  public static long size(Path path) {
    File[] files = path.toFile().listFiles();
    return files == null
        ? path.toFile().length()
        : Stream.of(files).mapToLong(file -> size(file.toPath())).sum();
  }
}
