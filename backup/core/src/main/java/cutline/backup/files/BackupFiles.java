package cutline.backup.files;

import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import cutline.backup.text.Words;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The files in a backup's directory. */
public record BackupFiles(Path directory) {

  /** Lists a directory's files with their digests, in the format of {@code sha256sum}. */
  private static final String CHECKSUMS = "SHA256SUMS";

  public BackupException damaged(String name, String how) {
    return new BackupException(
        Kind.DAMAGED, "%s %s: use another backup or copy".formatted(file(name), how));
  }

  public Path file(String name) {
    return directory.resolve(name);
  }

  /** Returns the SHA-256 of a file. A directory gets a list of checksums, which stands for it. */
  public String digest(String name) throws IOException {
    if (!Files.isDirectory(file(name))) {
      return digestOfFile(file(name));
    }
    StringBuilder checksums = new StringBuilder();
    for (String each : contents(name)) {
      checksums.append("%s  %s\n".formatted(digestOfFile(file(name).resolve(each)), each));
    }
    return digestOfFile(Files.writeString(file(name).resolve(CHECKSUMS), checksums));
  }

  /**
   * Throws unless a file or a directory is as it was when {@link #digest} returned {@code
   * expected}.
   */
  public void verify(String name, String expected) throws BackupException, IOException {
    if (!Files.isDirectory(file(name))) {
      verifyFile(name, expected);
      return;
    }
    verifyFile(name + "/" + CHECKSUMS, expected);
    Set<String> extra = contents(name);
    for (String line : Files.readAllLines(file(name).resolve(CHECKSUMS))) {
      String listed = line.replaceFirst("^\\S*  ", "");
      if (!extra.remove(listed)) {
        throw damaged(name, "lacks the file " + listed);
      }
      verifyFile(name + "/" + listed, line.substring(0, line.length() - listed.length()).strip());
    }
    if (!extra.isEmpty()) {
      throw BackupException.refused(
          "%s has files that aren't part of the backup, and that pg_restore might read: remove %s"
              .formatted(file(name), Words.some(List.copyOf(extra))));
    }
  }

  private void verifyFile(String name, String expected) throws BackupException, IOException {
    if (Files.notExists(file(name))) {
      throw damaged(name, "is missing");
    } else if (!digestOfFile(file(name)).equals(expected)) {
      throw damaged(name, "was changed or damaged");
    }
  }

  /** Leaves out hidden files, which file managers add. No name in a dump starts with a dot. */
  private Set<String> contents(String name) throws IOException {
    try (Stream<Path> files = Files.list(file(name))) {
      return files
          .map(file -> String.valueOf(file.getFileName()))
          .filter(each -> !each.startsWith(".") && !each.equals(CHECKSUMS))
          .collect(Collectors.toCollection(TreeSet::new));
    }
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
