package cutline.rocksdb;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * The sequence number of the last confirmed change, in a file of its own. Without it, a log with a
 * damaged end looks like one whose last commit was interrupted.
 *
 * <p>The mark is written after the commit is on disk, and needs no sync of its own: a power cut can
 * leave it too low, but never too high.
 */
final class EndMark implements AutoCloseable {

  static final String NAME = "CUTLINE.end";
  private static final int SIZE = 2 * Long.BYTES;

  /**
   * The mark, followed by its complement as a checksum. This isn't a {@code FileChannel}, because
   * interrupting a thread that uses a channel closes it.
   */
  private final RandomAccessFile file;

  /** Creates the file if it is missing. */
  EndMark(Path directory) throws IOException {
    file = new RandomAccessFile(directory.resolve(NAME).toFile(), "rw");
  }

  /** Returns 0 if the mark is new or damaged. */
  long read() throws IOException {
    if (file.length() < SIZE) {
      return 0;
    }
    file.seek(0);
    long sequence = file.readLong();
    return file.readLong() == ~sequence ? sequence : 0;
  }

  void write(long sequence) throws IOException {
    file.seek(0);
    file.write(ByteBuffer.allocate(SIZE).putLong(sequence).putLong(~sequence).array());
  }

  void sync() throws IOException {
    file.getFD().sync();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
