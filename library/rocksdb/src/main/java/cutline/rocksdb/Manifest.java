package cutline.rocksdb;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The fields of RocksDB's manifest that say which database it belongs to, and where the logs must
 * continue. Each record starts with these fields. RocksDB itself checks the list of files that
 * follows them.
 */
final class Manifest {

  private static final int COMPARATOR = 1;
  private static final int FIRST_LOG = 2;
  private static final int NEXT_FILE = 3;
  private static final int LAST_SEQUENCE = 4;
  private static final int PREVIOUS_LOG = 9;
  private static final int LOG_TO_KEEP = 10;
  private static final int MAX_FAMILY = 203;
  private static final int IDENTITY = 1 << 13 | 1;

  private byte[] identity = {};
  private long firstLog;
  private long lastSequence;

  /**
   * Applies the manifest's next record. RocksDB encodes numbers and byte strings in the same way as
   * protobuf, so protobuf's classes can read them.
   */
  void apply(ByteBuffer record) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(record);
    while (!in.isAtEnd()) {
      switch ((int) in.readRawVarint64()) {
        case IDENTITY -> identity = in.readByteArray();
        case COMPARATOR -> in.readByteArray();
        case FIRST_LOG -> firstLog = in.readRawVarint64();
        case LAST_SEQUENCE -> lastSequence = in.readRawVarint64();
        case NEXT_FILE, PREVIOUS_LOG, LOG_TO_KEEP, MAX_FAMILY -> in.readRawVarint64();
        default -> {
          // Stop here, because the list of files follows.
          return;
        }
      }
    }
  }

  byte[] identity() {
    return identity.clone();
  }

  /** Returns the number of the oldest log with data that is not yet in the tables. */
  long firstLog() {
    return firstLog;
  }

  /** Returns the last sequence number that the manifest has recorded. */
  long lastSequence() {
    return lastSequence;
  }
}
