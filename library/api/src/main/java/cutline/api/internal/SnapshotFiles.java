package cutline.api.internal;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import cutline.runtime.files.Directories;
import cutline.runtime.journal.EntrySource;
import cutline.runtime.wire.ProcessPart;
import cutline.runtime.wire.SnapshotFile;
import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/**
 * Reads and writes saved snapshots: a header line, a CRC-32C, and the content. If there are
 * journals, the header has version 3, and the content's offset and the {@link JournalSections} come
 * before the content.
 */
final class SnapshotFiles {

  private static final byte[] HEADER =
      "cutline.global-snapshot/2\n".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] HEADER_WITH_JOURNALS =
      "cutline.global-snapshot/3\n".getBytes(StandardCharsets.US_ASCII);
  private static final int CONTENT_START = HEADER.length + Integer.BYTES;

  /** Maximum size of the content, which must fit into an array. */
  private static final long MAX_BYTES = Integer.MAX_VALUE - 1024;

  /**
   * A file is synced in slices of this size. A single sync at the end would occupy the disk for so
   * long that the commits of all nodes on it had to wait.
   */
  private static final int SLICE_BYTES = 1 << 20;

  /** A younger partial file may belong to another thread or process that is still writing it. */
  private static final Duration LEFTOVER_AGE = Duration.ofHours(1);

  private SnapshotFiles() {}

  /** Also deletes what a killed process has left of an earlier attempt to write this file. */
  static void write(Path file, SnapshotFile content, Map<String, EntrySource> journals)
      throws IOException {
    Path directory = file.toAbsolutePath().resolveSibling("");
    if (content.getPartsList().stream().mapToLong(part -> part.getSerializedSize() + 8L).sum()
        > MAX_BYTES - 2L * CONTENT_START) {
      throw new IOException(file + " can't be written: the snapshot is larger than 2 GiB");
    }

    Files.createDirectories(directory);
    String prefix = ".%08x-".formatted(String.valueOf(file.getFileName()).hashCode());
    try (var leftovers = Files.newDirectoryStream(directory, prefix + "*.partial")) {
      for (Path leftover : leftovers) {
        if (System.currentTimeMillis() - leftover.toFile().lastModified()
            > LEFTOVER_AGE.toMillis()) {
          Files.deleteIfExists(leftover);
        }
      }
    }
    Path partial = Files.createTempFile(directory, prefix, ".partial");
    try {
      writeAndSync(partial, content, journals);
      Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(partial);
    }
    Directories.sync(directory);
  }

  private static void writeAndSync(
      Path file, SnapshotFile content, Map<String, EntrySource> journals) throws IOException {
    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rwd")) {
      out.seek(CONTENT_START + (journals.isEmpty() ? 0 : Long.BYTES));
      SnapshotFile.Builder whole = content.toBuilder();
      for (ProcessPart.Builder part : whole.getPartsBuilderList()) {
        EntrySource journal = journals.get(part.getProcess());
        if (journal != null) {
          part.setJournal(JournalSections.write(out, journal, SLICE_BYTES));
        }
      }
      long offset = out.getFilePointer();
      var checked = new CheckedOutputStream(new FileOutputStream(out.getFD()), new CRC32C());
      var slices = new BufferedOutputStream(checked, SLICE_BYTES);
      whole.build().writeTo(slices);
      slices.flush();
      out.seek(0);
      out.write(journals.isEmpty() ? HEADER : HEADER_WITH_JOURNALS);
      out.writeInt((int) checked.getChecksum().getValue());
      if (!journals.isEmpty()) {
        out.writeLong(offset);
      }
      out.getFD().sync();
    }
  }

  /** Reads and checks everything but the journals. */
  static SnapshotFile read(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new IOException("there is no snapshot file " + file);
    }
    byte[] bytes;
    try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
      bytes = readContent(file, in);
    }
    try {
      CodedInputStream content = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
      content.enableAliasing(true); // A copy would double the memory that a large snapshot needs.
      return SnapshotFile.parseFrom(content);
    } catch (InvalidProtocolBufferException e) {
      throw new IOException(file + " is not a snapshot written by GlobalSnapshot.save", e);
    }
  }

  private static byte[] readContent(Path file, RandomAccessFile in) throws IOException {
    byte[] header = new byte[HEADER.length];
    if (in.length() >= CONTENT_START) {
      in.readFully(header);
    }
    boolean hasJournals =
        Arrays.equals(header, HEADER_WITH_JOURNALS) && in.length() >= CONTENT_START + Long.BYTES;
    if (!hasJournals && !Arrays.equals(header, HEADER)) {
      throw new IOException(
          file + " is not a snapshot written by this version of GlobalSnapshot.save");
    }
    int checksum = in.readInt();
    long offset = hasJournals ? in.readLong() : CONTENT_START;
    long length = in.length() - offset;
    if (offset < CONTENT_START || length < 0) {
      throw damaged(file);
    } else if (length > Runtime.getRuntime().maxMemory() / 3 * 2) {
      throw new IOException(
          "%s has %d MiB, more than two thirds of the heap: use a larger heap (-Xmx)"
              .formatted(file, length >> 20));
    } else if (length > MAX_BYTES) {
      throw damaged(file);
    }
    byte[] bytes = new byte[(int) length];
    in.seek(offset);
    for (int done = 0; done < bytes.length; done += Math.min(SLICE_BYTES, bytes.length - done)) {
      // One large read would need a native buffer of the same size.
      in.readFully(bytes, done, Math.min(SLICE_BYTES, bytes.length - done));
    }
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    if ((int) crc.getValue() != checksum) {
      throw damaged(file);
    }
    return bytes;
  }

  private static IOException damaged(Path file) {
    return new IOException(file + " is damaged: use another copy of the snapshot");
  }

  /**
   * Returns the digest of the encoded content and a suffix, without holding the encoding in memory.
   */
  static byte[] digest(SnapshotFile content, byte[] suffix) {
    MessageDigest digest = sha256();
    try {
      content.writeTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
    } catch (IOException e) {
      throw new AssertionError("this stream does no I/O", e);
    }
    return digest.digest(suffix);
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every Java platform has SHA-256", e);
    }
  }
}
