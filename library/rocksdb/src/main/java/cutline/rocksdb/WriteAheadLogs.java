package cutline.rocksdb;

import static java.nio.file.StandardOpenOption.WRITE;

import com.google.protobuf.CodedInputStream;
import cutline.rocksdb.WriteAheadLog.End;
import cutline.runtime.Store.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the logs belong to this directory and continue where the tables end, without a gap.
 * Each record is a commit: its first sequence number (8 bytes), the count of sequence numbers (4
 * bytes), the database's identity, and the changes.
 */
final class WriteAheadLogs {

  private static final byte NOTE = 3;

  private final Manifest manifest;
  private final Map<Path, WriteAheadLog> torn = new LinkedHashMap<>();

  private long next;

  private @Nullable Path before;

  private WriteAheadLogs(Manifest manifest) {
    this.manifest = manifest;
  }

  /** {@code logs} must be sorted from oldest to newest. */
  static void check(List<Path> logs, Manifest manifest, Consumer<String> report)
      throws IOException, StoreException {
    WriteAheadLogs check = new WriteAheadLogs(manifest);
    for (Path log : logs) {
      check.read(log);
    }
    check.requireEnd();
    for (var each : check.torn.entrySet()) {
      WriteAheadLog log = each.getValue();
      cut(each.getKey(), log.intact());
      report.accept(
          ("%s: removed an incomplete last commit (%d bytes at offset %d). If this was caused"
                  + " by a power cut, nothing else is missing. If the file was truncated, later"
                  + " commits may be missing, too")
              .formatted(each.getKey(), log.size() - log.intact(), log.intact()));
    }
  }

  static long number(Path log) {
    String name = log.getFileName().toString();
    return Long.parseLong(name.substring(0, name.indexOf('.')));
  }

  private void read(Path log) throws IOException, StoreException {
    // Older logs may have gaps, because their data is already in the tables.
    boolean counts = number(log) >= manifest.firstLog();
    WriteAheadLog read =
        WriteAheadLog.read(
            log,
            (offset, record) -> {
              requireNothingTorn();
              if (!isOurs(record)) {
                throw DiskErrors.damaged(
                    "at offset %d, %s contains data from another directory".formatted(offset, log));
              }
              if (counts) {
                follow(log, record);
              }
            });
    if (read.end() == End.CORRUPT) {
      throw corrupt(log, read);
    }
    if (read.end() != End.CLEAN) {
      torn.put(log, read);
    }
  }

  /** Only the newest log's last record may be incomplete. */
  private void requireNothingTorn() throws StoreException {
    for (var each : torn.entrySet()) {
      throw corrupt(each.getKey(), each.getValue());
    }
  }

  private boolean isOurs(ByteBuffer record) {
    try {
      CodedInputStream in = CodedInputStream.newInstance(record);
      in.skipRawBytes(Long.BYTES + Integer.BYTES);
      return in.readRawByte() == NOTE && Arrays.equals(in.readByteArray(), manifest.identity());
    } catch (IOException e) {
      return false;
    }
  }

  private void follow(Path log, ByteBuffer record) throws StoreException {
    long sequence = record.getLong(0);
    boolean fits = next == 0 ? sequence <= manifest.lastSequence() + 1 : sequence == next;
    if (!fits) {
      throw DiskErrors.damaged(
          "commits are missing before commit %d in %s%s"
              .formatted(sequence, log, before == null ? "" : ", which follows " + before));
    }
    next = sequence + Integer.toUnsignedLong(record.getInt(Long.BYTES));
    before = log;
  }

  private void requireEnd() throws StoreException {
    if (before != null && next <= manifest.lastSequence()) {
      throw DiskErrors.damaged(
          "%s ends with commit number %d, but the last commit was number %d"
              .formatted(before, next - 1, manifest.lastSequence()));
    }
  }

  private static StoreException corrupt(Path log, WriteAheadLog read) {
    return DiskErrors.damaged(log + " is corrupt at offset " + read.damage());
  }

  private static void cut(Path log, long size) throws IOException {
    try (FileChannel channel = FileChannel.open(log, WRITE)) {
      channel.truncate(size);
      channel.force(true);
    }
  }
}
