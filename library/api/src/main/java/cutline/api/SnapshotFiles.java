package cutline.api;

import com.google.protobuf.InvalidProtocolBufferException;
import cutline.runtime.files.Directories;
import cutline.runtime.wire.SnapshotFile;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/** Reads and writes saved snapshots: a header line, a SHA-256 digest, and the content. */
final class SnapshotFiles {

  private static final byte[] HEADER =
      "cutline.global-snapshot/1\n".getBytes(StandardCharsets.US_ASCII);
  private static final int CONTENT_START = HEADER.length + 32;

  /** Maximum size of a file, which must fit into an array. */
  private static final long MAX_BYTES = Integer.MAX_VALUE - 1024;

  private SnapshotFiles() {}

  static void write(Path file, SnapshotFile content) throws IOException {
    Path directory = file.toAbsolutePath().resolveSibling("");
    if (content.getPartsList().stream().mapToLong(part -> part.getSerializedSize() + 8L).sum()
        > MAX_BYTES - 2L * CONTENT_START) {
      throw new IOException(file + " can't be written: the snapshot is larger than 2 GiB");
    }
    byte[] bytes = content.toByteArray();
    Files.createDirectories(directory);
    Path partial = Files.createTempFile(directory, ".", ".partial");
    try {
      try (FileOutputStream out = new FileOutputStream(partial.toFile())) {
        out.write(HEADER);
        out.write(digest(bytes));
        out.write(bytes);
        out.getFD().sync();
      }
      Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(partial);
    }
    Directories.sync(directory);
  }

  static SnapshotFile read(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new IOException("there is no snapshot file " + file);
    }
    byte[] bytes = Files.size(file) > MAX_BYTES ? new byte[0] : Files.readAllBytes(file);
    if (bytes.length < CONTENT_START || Arrays.mismatch(bytes, HEADER) != HEADER.length) {
      throw new IOException(file + " is not a snapshot written by GlobalSnapshot.save");
    }
    byte[] content = Arrays.copyOfRange(bytes, CONTENT_START, bytes.length);
    if (!Arrays.equals(digest(content), Arrays.copyOfRange(bytes, HEADER.length, CONTENT_START))) {
      throw new IOException(file + " is damaged: use another copy of the snapshot");
    }
    try {
      return SnapshotFile.parseFrom(content);
    } catch (InvalidProtocolBufferException e) {
      throw new IOException(file + " is not a snapshot written by GlobalSnapshot.save", e);
    }
  }

  static byte[] digest(byte[]... parts) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      Arrays.stream(parts).forEach(digest::update);
      return digest.digest();
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every Java platform has SHA-256", e);
    }
  }
}
