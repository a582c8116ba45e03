package cutline.rocksdb;

import cutline.runtime.store.Store.StoreException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * How much of a file in RocksDB's log format is intact. RocksDB uses this format for write-ahead
 * logs and manifests. Blocks of 32 KiB contain fragments, each with a checksum, a length, a type
 * and data. A record consists of one or more fragments.
 *
 * <p>RocksDB mistakes some damage, such as a header of zeros, for the end of the data. It would
 * silently ignore everything after the damage.
 *
 * @param intact the offset where the last complete record ends
 * @param damage the offset of the first damaged fragment, or the file's size
 * @param end what follows the intact part
 */
record WriteAheadLog(long intact, long damage, long size, End end) {

  enum End {

    /** The file ends with its last complete record. */
    CLEAN,

    /**
     * The rest of the file contains only zeros, because the file grew before any data was written.
     */
    ZEROS,

    /** The rest of the file is one incomplete record. */
    TORN,

    /** The file has damage that an interrupted write can't explain. */
    CORRUPT
  }

  /**
   * Receives each complete record, with its offset in the file. Numbers in {@code record} are
   * little-endian.
   */
  interface RecordVisitor {
    void visit(long offset, ByteBuffer record) throws IOException, StoreException;
  }

  private static final int BLOCK = 32 * 1024;
  private static final int SECTOR = 512;
  private static final int HEADER = 7;
  private static final int LENGTH = 4;
  private static final int TYPE = 6;

  private static final int FULL = 1;
  private static final int FIRST = 2;
  private static final int MIDDLE = 3;
  private static final int LAST = 4;

  static WriteAheadLog read(Path file, RecordVisitor visitor) throws IOException, StoreException {
    return read(Files.readAllBytes(file), visitor);
  }

  static WriteAheadLog read(byte[] bytes, RecordVisitor visitor)
      throws IOException, StoreException {
    int position = 0;
    int intact = 0;
    boolean inRecord = false;
    ByteArrayOutputStream record = new ByteArrayOutputStream();
    while (position < bytes.length) {
      if (leftInBlock(position) < HEADER) {
        position = Math.min(position + leftInBlock(position), bytes.length);
        continue;
      }
      int type = typeAt(bytes, position);
      boolean continues = type == MIDDLE || type == LAST;
      if (type == 0 || continues != inRecord) {
        break;
      }
      int begin = position + HEADER;
      position = endOf(bytes, position);
      record.write(bytes, begin, position - begin);
      inRecord = type == FIRST || type == MIDDLE;
      if (!inRecord) {
        visitor.visit(intact, littleEndian(record.toByteArray()));
        record.reset();
        intact = position;
      }
    }
    return new WriteAheadLog(intact, position, bytes.length, end(bytes, position, inRecord));
  }

  String corruption(Path file) {
    return file + " is corrupt at offset " + damage;
  }

  /**
   * Tells an interrupted write from damage. A power cut can leave the last record cut off, or with
   * sectors of zeros, but it can't leave another record after that one.
   */
  private static End end(byte[] bytes, int damage, boolean inRecord) {
    if (damage == bytes.length) {
      return inRecord ? End.TORN : End.CLEAN;
    }
    if (isAllZeros(bytes, damage, bytes.length)) {
      return inRecord ? End.TORN : End.ZEROS;
    }
    if (anotherRecordFrom(bytes, damage)) {
      return End.CORRUPT;
    }
    return isCutOff(bytes, damage) || hasZeroedSector(bytes, damage) ? End.TORN : End.CORRUPT;
  }

  /**
   * Returns whether there is another record at or after the damage. The end of a record doesn't
   * count, because a power cut may leave only the end on disk.
   */
  private static boolean anotherRecordFrom(byte[] bytes, int damage) {
    for (int position = damage; position + HEADER <= bytes.length; position++) {
      int type = typeAt(bytes, position);
      if (type == FULL || type == FIRST) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether the file ends in the middle of an otherwise plausible fragment. */
  private static boolean isCutOff(byte[] bytes, int position) {
    if (position + HEADER > bytes.length) {
      return true;
    }
    int type = bytes[position + TYPE];
    int end = endOf(bytes, position);
    return type >= FULL
        && type <= LAST
        && end > bytes.length
        && end <= position + leftInBlock(position);
  }

  /**
   * Returns whether a sector after {@code from} has only zeros. If a file grew just before a power
   * cut, the sectors that were never written look like that.
   */
  private static boolean hasZeroedSector(byte[] bytes, int from) {
    int begin = from;
    while (begin < bytes.length) {
      int end = Math.min((begin / SECTOR + 1) * SECTOR, bytes.length);
      if (isAllZeros(bytes, begin, end)) {
        return true;
      }
      begin = end;
    }
    return false;
  }

  private static boolean isAllZeros(byte[] bytes, int from, int to) {
    for (int position = from; position < to; position++) {
      if (bytes[position] != 0) {
        return false;
      }
    }
    return true;
  }

  /** Returns the type of the intact fragment at this position, or 0 if there is none. */
  private static int typeAt(byte[] bytes, int position) {
    if (position + HEADER > bytes.length) {
      return 0;
    }
    int type = bytes[position + TYPE];
    int end = endOf(bytes, position);
    if (type < FULL
        || type > LAST
        || end > bytes.length
        || end > position + leftInBlock(position)) {
      return 0;
    }
    CRC32C crc = new CRC32C();
    crc.update(bytes, position + TYPE, end - position - TYPE);
    int masked = Integer.rotateRight((int) crc.getValue(), 15) + 0xa282ead8;
    return masked == littleEndian(bytes).getInt(position) ? type : 0;
  }

  private static int endOf(byte[] bytes, int position) {
    return position + HEADER + Short.toUnsignedInt(littleEndian(bytes).getShort(position + LENGTH));
  }

  private static ByteBuffer littleEndian(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  private static int leftInBlock(int position) {
    return BLOCK - position % BLOCK;
  }
}
