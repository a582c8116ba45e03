package cutline.rocksdb;

import cutline.runtime.store.Batch;
import cutline.runtime.store.Store;
import cutline.runtime.store.Utf8Keys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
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

  /** No scan reaches this key, because UTF-8 has no such byte. */
  private static final byte[] PLACE = {(byte) 0xFF};

  private final StoreDirectory directory;
  private final Place place;
  private final RocksDbSettings settings;
  private final WriteOptions synced = new WriteOptions().setSync(true);
  private final RocksDB database;

  /** Written at the start of every commit, so that a log from a different store is detected. */
  private final byte[] identity;

  private @Nullable String stopped;

  private boolean isAtRecordedLocation;
  private boolean hasAcceptedLoss;
  private boolean closed;
  private int scans;

  private interface Changes {
    void addTo(WriteBatch writes) throws RocksDBException;
  }

  private RocksDbStore(
      StoreDirectory directory, Place place, RocksDbSettings settings, RocksDB database)
      throws IOException, StoreException {
    this.directory = directory;
    this.place = place;
    this.settings = settings;
    this.database = database;
    this.identity = Integrity.identity(directory.path());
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
      @Nullable RocksDbStore store = null;
      try {
        store = recover(claimed, new Place(directory), report, changes);
        store.findPlace(report);
        return store;
      } catch (Throwable e) {
        if (store != null) {
          store.closeDatabase();
        }
        claimed.close();
        throw e;
      }
    } catch (IOException | RocksDBException e) {
      throw DiskErrors.with("cannot open the store in " + directory, e);
    }
  }

  private static RocksDbStore recover(
      StoreDirectory directory, Place place, Consumer<String> report, Consumer<Options> changes)
      throws IOException, RocksDBException, StoreException {
    Integrity.check(directory, place, report);
    RocksDbSettings settings = new RocksDbSettings();
    changes.accept(settings.options());
    @Nullable RocksDB database = null;
    try {
      database = RocksDB.open(settings.options(), directory.path().toString());
      // Check every block now, so that any damage is found before the store is used.
      database.verifyChecksum();
      RocksDbStore store = new RocksDbStore(directory, place, settings, database);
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
  private void beginLog() throws IOException, StoreException {
    write(nothing -> {});
    directory.end().sync(); // After an accepted loss, the mark has moved back.
  }

  private void findPlace(Consumer<String> report)
      throws IOException, RocksDBException, StoreException {
    byte[] recorded = database.get(PLACE);
    isAtRecordedLocation =
        place.isAtRecordedLocation(recorded, database.getLatestSequenceNumber() > 0, report);
    if (!Arrays.equals(recorded, place.record(isAtRecordedLocation))) {
      write(writes -> writes.put(PLACE, place.record(isAtRecordedLocation)));
    }
    hasAcceptedLoss = place.isLossAccepted();
    place.deleteOperatorFiles();
  }

  @Override
  public boolean isAtRecordedLocation() {
    return isAtRecordedLocation;
  }

  @Override
  public synchronized void recordLocation() throws StoreException {
    requireUsable();
    write(writes -> writes.put(PLACE, place.record(true)));
  }

  @Override
  public boolean hasAcceptedLoss() {
    return hasAcceptedLoss;
  }

  @Override
  public String howToAcceptLoss() {
    return place.howToAcceptLoss();
  }

  @Override
  public String howToTrust() {
    return place.howToTrust();
  }

  @Override
  public synchronized void commit(Batch batch) throws StoreException {
    requireUsable();
    if (!batch.isEmpty()) {
      write(writes -> add(batch, writes));
    }
  }

  private static void add(Batch batch, WriteBatch writes) throws RocksDBException {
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
  }

  private void write(Changes changes) throws StoreException {
    try (WriteBatch writes = new WriteBatch()) {
      writes.putLogData(identity);
      changes.addTo(writes);
      database.setPerfLevel(PerfLevel.DISABLE); // Otherwise, this thread counts every comparison.
      database.write(synced, writes);
      directory.end().write(database.getLatestSequenceNumber());
    } catch (IOException | RocksDBException e) {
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
      RocksDbStore next = recover(directory, place, report, unused -> {});
      next.isAtRecordedLocation = isAtRecordedLocation;
      next.hasAcceptedLoss = hasAcceptedLoss;
      return next;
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
