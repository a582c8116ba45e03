package cutline.rocksdb;

import cutline.runtime.node.FragileStore;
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
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A directory whose process crashes in the middle of chosen writes. After {@link #close}, its next
 * use opens it again.
 */
final class TornStore implements Store {

  private final Path directory;
  private final Random random;

  /** Whether to tear the commit with this number, counted from 1. */
  private final IntPredicate tears;

  private @Nullable RocksDbStore open;
  private int commits;

  TornStore(Path directory, Random random, IntPredicate tears) {
    this.directory = directory;
    this.random = random;
    this.tears = tears;
  }

  private RocksDbStore store() throws StoreException {
    if (open == null) {
      open = RocksDbStore.open(directory, _ -> {});
    }
    return open;
  }

  @Override
  public void commit(Batch batch) throws StoreException {
    RocksDbStore store = store();
    if (!tears.test(++commits)) {
      store.commit(batch);
      return;
    }
    try {
      Image before = Image.of(directory);
      Path log = directory.resolve(before.names(".log").getLast());
      long start = Files.size(log);
      store.commit(batch);
      long end = Files.size(log);
      close();
      try (FileChannel channel = FileChannel.open(log, StandardOpenOption.WRITE)) {
        channel.truncate(random.nextLong(start + 1, end));
      }
      Files.write(directory.resolve(EndMark.NAME), before.get(EndMark.NAME));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    throw new FragileStore.Crash();
  }

  @Override
  public void scan(String prefix, String from, int limit, BiConsumer<String, byte[]> visitor)
      throws StoreException {
    store().scan(prefix, from, limit, visitor);
  }

  @Override
  public void close() {
    if (open != null) {
      open.close();
      open = null;
    }
  }
}
