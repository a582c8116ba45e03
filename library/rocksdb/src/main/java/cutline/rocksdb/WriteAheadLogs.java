package cutline.rocksdb;

import com.google.protobuf.CodedInputStream;
import cutline.rocksdb.WriteAheadLog.End;
import cutline.runtime.store.Store.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the logs belong to this directory and continue where the tables end, without a gap.
 * Each record is a commit: its first sequence number (8 bytes), the count of sequence numbers (4
 * bytes), the database's identity, and the changes.
 */
final class WriteAheadLogs {

  /**
   * RocksDB's tag for data that goes only into the log, which is how a commit carries the identity.
   */
  private static final byte LOG_DATA = 3;

  private final List<Path> logs;
  private final Manifest manifest;
  private final Map<Path, WriteAheadLog> torn = new LinkedHashMap<>();

  /** The sequence number that the next commit must start with; 0 before the first commit. */
  private long nextSequence;

  /** The log that contains the previous commit; {@code null} before the first commit. */
  private @Nullable Path previousLog;

  /** Reads the logs, which must be sorted from oldest to newest. */
  WriteAheadLogs(List<Path> logs, Manifest manifest) throws IOException, StoreException {
    this.logs = logs;
    this.manifest = manifest;
    for (Path log : logs) {
      read(log);
    }
    requireEnd();
  }

  /** Returns the logs that don't end with a complete commit. */
  Map<Path, WriteAheadLog> torn() {
    return torn;
  }

  /** Returns why confirmed commits may be missing at the end; empty if none are. */
  Optional<String> loss(long confirmed) {
    for (var each : torn.entrySet()) {
      if (each.getValue().end() == End.CORRUPT) {
        return Optional.of(each.getValue().corruption(each.getKey()));
      }
    }
    long last = Math.max(nextSequence - 1, manifest.lastSequence());
    return last >= confirmed
        ? Optional.empty()
        : Optional.of(
            "%s ends with change number %d, but number %d was confirmed"
                .formatted(logs.getLast(), last, confirmed));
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
    if (read.end() != End.CLEAN) {
      torn.put(log, read);
    }
  }

  /** No commit may follow an incomplete one, not even in a later log. */
  private void requireNothingTorn() throws StoreException {
    for (var each : torn.entrySet()) {
      throw DiskErrors.damaged(each.getValue().corruption(each.getKey()));
    }
  }

  private boolean isOurs(ByteBuffer record) {
    try {
      CodedInputStream in = CodedInputStream.newInstance(record);
      in.skipRawBytes(Long.BYTES + Integer.BYTES);
      return in.readRawByte() == LOG_DATA && Arrays.equals(in.readByteArray(), manifest.identity());
    } catch (IOException e) {
      return false; // The record has no identity, which the caller reports as damage.
    }
  }

  /**
   * Checks that a commit starts where the previous one ended. The first one may overlap the tables,
   * but must not leave a gap after them.
   */
  private void follow(Path log, ByteBuffer record) throws StoreException {
    long sequence = record.getLong(0);
    boolean fits =
        nextSequence == 0 ? sequence <= manifest.lastSequence() + 1 : sequence == nextSequence;
    if (!fits) {
      throw DiskErrors.damaged(
          "commits are missing before commit %d in %s%s"
              .formatted(
                  sequence, log, previousLog == null ? "" : ", which follows " + previousLog));
    }
    nextSequence = sequence + Integer.toUnsignedLong(record.getInt(Long.BYTES));
    previousLog = log;
  }

  /**
   * Checks that the logs don't end before the manifest's last sequence number, as an old copy
   * would.
   */
  private void requireEnd() throws StoreException {
    if (previousLog != null && nextSequence <= manifest.lastSequence()) {
      throw DiskErrors.damaged(
          "%s ends with commit number %d, but the last commit was number %d"
              .formatted(previousLog, nextSequence - 1, manifest.lastSequence()));
    }
  }
}
