package cutline.rocksdb;

import cutline.runtime.store.Batch;
import cutline.runtime.store.Store;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Random;
import java.util.function.BiConsumer;

/**
 * Simulates a crash at a chosen commit: before the write, in the middle of the write, or after the
 * write but before the process learns that the commit has succeeded.
 */
final class CrashingStore implements Store {

  static final class Crash extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  enum When {
    BEFORE,
    WITHIN,
    AFTER
  }

  private final Path directory;
  private final Random random;
  private final RocksDbStore store;
  private int commits;
  private int fatal;
  private When when = When.BEFORE;

  /** The size in bytes to which the crash truncates the log, or -1 if the log stays intact. */
  private long left = -1;

  /** The end mark before the interrupted write. */
  private byte[] mark = {};

  CrashingStore(Path directory, Random random) throws StoreException {
    this.directory = directory;
    this.random = random;
    this.store = RocksDbStore.open(directory, _ -> {});
  }

  void crashAt(int commit, When when) {
    this.fatal = commit;
    this.when = when;
  }

  void crashSoon(When when) {
    crashAt(commits + 1, when);
  }

  int commits() {
    return commits;
  }

  private Path log() {
    return directory.resolve(image().names(".log").getLast());
  }

  private Image image() {
    try {
      return Image.of(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void commit(Batch batch) throws StoreException {
    if (batch.isEmpty()) {
      return;
    }
    commits++;
    if (commits != fatal) {
      store.commit(batch);
      return;
    }
    if (when == When.BEFORE) {
      throw new Crash();
    }
    Path log = log();
    long before = log.toFile().length();
    mark = image().get(EndMark.NAME);
    store.commit(batch);
    int written = Math.toIntExact(log.toFile().length() - before);
    if (when == When.WITHIN) {
      left = before + 1 + random.nextInt(written - 1);
    }
    throw new Crash();
  }

  @Override
  public void scan(String prefix, BiConsumer<String, byte[]> visitor) throws StoreException {
    store.scan(prefix, visitor);
  }

  /** Closes the store, and then truncates its log if the crash interrupted a write. */
  @Override
  public void close() {
    store.close();
    if (left >= 0) {
      try (FileChannel channel = FileChannel.open(log(), StandardOpenOption.WRITE)) {
        channel.truncate(left);
        Files.write(directory.resolve(EndMark.NAME), mark);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
