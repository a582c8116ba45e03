package cutline.rocksdb;

import cutline.runtime.Batch;
import cutline.runtime.Store;
import cutline.runtime.Utf8Keys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;
import org.rocksdb.PerfLevel;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * A store in a directory, based on RocksDB. Once {@link #commit} returns, the changes survive a
 * power cut. {@link #scan} visits keys in code point order, which differs from {@link
 * String#compareTo} for characters beyond U+FFFF. Threads can share a store.
 */
public final class RocksDbStore implements Store {

  private final StoreDirectory directory;
  private final RocksDbSettings settings;
  private final WriteOptions synced = new WriteOptions().setSync(true);
  private final RocksDB database;

  /** Written at the start of every commit, so that a log from a different store is detected. */
  private final byte[] identity;

  private @Nullable String stopped;

  private boolean closed;
  private int scans;

  private RocksDbStore(
      StoreDirectory directory, RocksDbSettings settings, RocksDB database, byte[] identity) {
    this.directory = directory;
    this.settings = settings;
    this.database = database;
    this.identity = identity;
  }

  /** Starts loading RocksDB in the background, so that the first {@link #open} is quicker. */
  public static void preload() {
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          try {
            NativeLibrary.load();
          } catch (StoreException e) {
            // Opening a store tries again, and reports the failure.
          }
        });
  }

  /**
   * Opens the store in a directory, and creates it if the directory is empty or missing.
   *
   * @param report receives one-line warnings, for example that an incomplete last commit was
   *     removed
   * @throws StoreException if the store cannot be opened with all committed data
   */
  public static RocksDbStore open(Path directory, Consumer<String> report) throws StoreException {
    return open(directory, report, unused -> {});
  }

  static RocksDbStore open(Path directory, Consumer<String> report, Consumer<Options> changes)
      throws StoreException {
    NativeLibrary.load();
    try {
      StoreDirectory claimed = StoreDirectory.claim(directory, report);
      try {
        Integrity.check(directory, report);
        return open(claimed, changes);
      } catch (Throwable e) {
        claimed.close();
        throw e;
      }
    } catch (IOException | RocksDBException e) {
      throw DiskErrors.with("cannot open the store in " + directory, e);
    }
  }

  private static RocksDbStore open(StoreDirectory directory, Consumer<Options> changes)
      throws IOException, RocksDBException, StoreException {
    RocksDbSettings settings = new RocksDbSettings();
    changes.accept(settings.options());
    @Nullable RocksDB database = null;
    try {
      database = RocksDB.open(settings.options(), directory.path().toString());
      // Check every block now, so that any damage is found before the store is used.
      database.verifyChecksum();
      RocksDbStore store =
          new RocksDbStore(directory, settings, database, Integrity.identity(directory.path()));
      store.beginLog();
      return store;
    } catch (Throwable e) {
      if (database != null) {
        database.close();
      }
      settings.close();
      throw e;
    }
  }

  /**
   * Writes an empty commit, so that every log records its first sequence number. A gap between this
   * number and the manifest's last number shows that the manifest is outdated.
   */
  private void beginLog() throws RocksDBException {
    try (WriteBatch nothing = new WriteBatch()) {
      nothing.putLogData(identity);
      database.write(synced, nothing);
    }
  }

  @Override
  public synchronized void commit(Batch batch) throws StoreException {
    requireUsable();
    if (batch.isEmpty()) {
      return;
    }
    try (WriteBatch writes = new WriteBatch()) {
      writes.putLogData(identity);
      for (String prefix : batch.deletedPrefixes()) {
        writes.deleteRange(Utf8Keys.bytes(prefix), Utf8Keys.upperBound(prefix));
      }
      for (Map.Entry<String, byte @Nullable []> change : batch.changes().entrySet()) {
        byte[] value = change.getValue();
        if (value == null) {
          writes.delete(Utf8Keys.bytes(change.getKey()));
        } else {
          writes.put(Utf8Keys.bytes(change.getKey()), value);
        }
      }
      database.setPerfLevel(PerfLevel.DISABLE); // Otherwise, this thread counts every comparison.
      database.write(synced, writes);
    } catch (RocksDBException e) {
      // Don't allow a second attempt: it might seem to succeed, but the state on disk is unknown.
      StoreException failed = DiskErrors.with("cannot write to the store in " + directory, e);
      stopped = "the store in " + directory + " can no longer be used, because a commit failed";
      throw failed;
    }
  }

  @Override
  public synchronized void scan(String prefix, BiConsumer<String, byte[]> visitor)
      throws StoreException {
    requireUsable();
    scans++;
    try (Slice end = new Slice(Utf8Keys.upperBound(prefix));
        ReadOptions range = new ReadOptions().setIterateUpperBound(end);
        RocksIterator entries = database.newIterator(range)) {
      for (entries.seek(Utf8Keys.bytes(prefix)); entries.isValid(); entries.next()) {
        visitor.accept(Utf8Keys.text(entries.key()), entries.value());
      }
      entries.status();
    } catch (RocksDBException e) {
      throw DiskErrors.with("cannot read the store in " + directory, e);
    } finally {
      scans--;
    }
  }

  /**
   * Recovers from the files as a restart would, but without releasing the directory. If that
   * succeeds, the returned store replaces this one, which must no longer be used or closed.
   */
  synchronized RocksDbStore reopen(Consumer<String> report) throws StoreException {
    closeDatabase();
    try {
      Integrity.check(directory.path(), report);
      return open(directory, unused -> {});
    } catch (IOException | RocksDBException e) {
      throw DiskErrors.with("cannot open the store in " + directory, e);
    }
  }

  private void requireUsable() throws StoreException {
    if (stopped != null) {
      throw new StoreException(stopped);
    }
  }

  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    if (scans > 0) {
      throw new IllegalStateException("a scan's visitor must not close the store");
    }
    closed = true;
    if (stopped == null) {
      stopped = "the store in " + directory + " is closed";
    }
    closeDatabase();
    directory.close();
  }

  private void closeDatabase() {
    database.close();
    synced.close();
    settings.close();
  }
}
