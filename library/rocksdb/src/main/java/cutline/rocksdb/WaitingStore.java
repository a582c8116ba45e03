package cutline.rocksdb;

import cutline.runtime.store.Batch;
import cutline.runtime.store.Store;
import cutline.runtime.store.Store.StoreException;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A {@link RocksDbStore} that waits for room if its disk is full. Whether the failed commit took
 * effect is unknown. But applying a batch twice has the same effect as applying it once, so this
 * store recovers from its files and repeats the commit.
 */
public final class WaitingStore implements Store {

  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

  /**
   * How much space must be free before we try again. Recovery needs some, because it writes the
   * log's contents to a new file.
   */
  private static final long MIN_FREE_BYTES = 8 << 20;

  /**
   * The room for the work that is under way, and for RocksDB, which rewrites several files to
   * delete anything. A small disk reserves a tenth instead, but enough for a few recoveries.
   */
  private static final long RESERVED_BYTES = 1 << 30;

  private final Path directory;
  private final Consumer<String> report;
  private final CountDownLatch givenUp = new CountDownLatch(1);
  private volatile RocksDbStore store;
  private volatile @Nullable String waitReason;

  private interface Write {
    void to(RocksDbStore store) throws StoreException;
  }

  /**
   * Opens a store, like {@link RocksDbStore#open}. {@code report} is also told when a wait starts
   * and ends.
   */
  public WaitingStore(Path directory, Consumer<String> report) throws StoreException {
    this.directory = directory;
    this.report = report;
    this.store = RocksDbStore.open(directory, report);
  }

  @Override
  public @Nullable String waitReason() {
    return waitReason;
  }

  @Override
  public void stopWaiting() {
    givenUp.countDown();
  }

  @Override
  public boolean isAtRecordedLocation() {
    return store.isAtRecordedLocation();
  }

  @Override
  public void recordLocation() throws StoreException {
    write(RocksDbStore::recordLocation);
  }

  @Override
  public boolean forgetLocation() throws StoreException {
    write(RocksDbStore::forgetLocation);
    return true;
  }

  @Override
  public boolean hasAcceptedLoss() {
    return store.hasAcceptedLoss();
  }

  @Override
  public String howToAcceptLoss() {
    return store.howToAcceptLoss();
  }

  @Override
  public String howToTrust() {
    return store.howToTrust();
  }

  @Override
  public void commit(Batch batch) throws StoreException {
    write(current -> current.commit(batch));
  }

  private synchronized void write(Write write) throws StoreException {
    try {
      write.to(store);
    } catch (StoreException e) {
      requireFull(e);
      String reason =
          "the disk of %s is full: work continues once you have freed some space"
              .formatted(directory);
      waitReason = reason;
      report.accept(reason);
      try {
        do {
          pause(e);
        } while (directory.toFile().getUsableSpace() < MIN_FREE_BYTES || !repeat(write));
      } finally {
        waitReason = null;
      }
      report.accept("the disk of %s has room again".formatted(directory));
    }
  }

  /** Reopens the store, and repeats the write. Returns whether that succeeded. */
  private boolean repeat(Write write) throws StoreException {
    try {
      store = store.reopen(report);
      write.to(store);
      return true;
    } catch (StoreException e) {
      requireFull(e);
      return false; // The disk is still full, which has already been reported.
    }
  }

  private static void requireFull(StoreException failure) throws StoreException {
    if (!DiskErrors.isFull(failure)) {
      throw failure;
    }
  }

  /**
   * Sleeps until the next attempt, but throws {@code failure} after an interrupt or {@link
   * #stopWaiting}.
   */
  private void pause(StoreException failure) throws StoreException {
    try {
      if (givenUp.await(RETRY_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
        throw failure;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw failure;
    }
  }

  @Override
  public synchronized void scan(
      String prefix, String from, int limit, BiConsumer<String, byte[]> visitor)
      throws StoreException {
    store.scan(prefix, from, limit, visitor);
  }

  @Override
  public synchronized void get(List<String> keys, BiConsumer<String, byte[]> visitor)
      throws StoreException {
    store.get(keys, visitor);
  }

  @Override
  public @Nullable String whyNoRoom() {
    File disk = directory.toFile();
    long free = disk.getUsableSpace();
    return free >= RESERVED_BYTES || free >= Math.max(disk.getTotalSpace() / 10, 4 * MIN_FREE_BYTES)
        ? null
        : "the disk of %s has only %,d MiB left: free some space, or shorten keepReplies"
            .formatted(directory, free >> 20);
  }

  @Override
  public synchronized void close() {
    store.close();
  }
}
