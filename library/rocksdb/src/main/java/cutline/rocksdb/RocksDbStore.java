package cutline.rocksdb;

import cutline.runtime.store.Batch;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import cutline.runtime.store.Utf8Keys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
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

  /**
   * The key of the recorded location. No scan reaches it, because the byte 0xFF never occurs in
   * UTF-8.
   */
  private static final byte[] LOCATION_KEY = {(byte) 0xFF};

  private final StoreDirectory directory;
  private final LocationFingerprint location;
  private final RocksDbSettings settings;
  private final WriteOptions synced = new WriteOptions().setSync(true);
  private final RocksDB database;

  /**
   * RocksDB's unique id for this database. Every commit starts with it, so that {@link
   * WriteAheadLogs} can detect a log from another store.
   */
  private final byte[] identity;

  /** Why the store can no longer be used; {@code null} while it can. */
  private @Nullable String stopReason;

  private boolean isAtRecordedLocation;
  private boolean hasAcceptedLoss;
  private boolean closed;
  private int runningScans;

  private interface Changes {
    void addTo(WriteBatch writes) throws RocksDBException;
  }

  private RocksDbStore(
      StoreDirectory directory,
      LocationFingerprint location,
      RocksDbSettings settings,
      RocksDB database)
      throws IOException, StoreException {
    this.directory = directory;
    this.location = location;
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
    return open(directory, report, _ -> {});
  }

  static RocksDbStore open(Path directory, Consumer<String> report, Consumer<Options> changes)
      throws StoreException {
    NativeLibrary.load();
    try {
      StoreDirectory claimed = StoreDirectory.claim(directory, report);
      @Nullable RocksDbStore store = null;
      try {
        store = recover(claimed, new LocationFingerprint(claimed.path()), report, changes, true);
        store.location.deleteOperatorFiles();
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
      StoreDirectory directory,
      LocationFingerprint location,
      Consumer<String> report,
      Consumer<Options> changes,
      boolean isStart)
      throws IOException, RocksDBException, StoreException {
    Integrity.check(directory, location, report);
    RocksDbSettings settings = new RocksDbSettings();
    changes.accept(settings.options());
    @Nullable RocksDB database = null;
    try {
      database = RocksDB.open(settings.options(), directory.path().toString());
      verifyChecksums(database);
      RocksDbStore store = new RocksDbStore(directory, location, settings, database);
      if (isStart) {
        store.checkLocation(report); // First, because a write erases the evidence in the end mark.
      }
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
   * Reads everything but the journal, so that damage is found before the store is used. The journal
   * can take hundreds of gigabytes, so its blocks are checked only when they are read.
   */
  private static void verifyChecksums(RocksDB database) throws RocksDBException {
    try (Slice journal = new Slice(Utf8Keys.bytes(StoreKey.JOURNAL));
        ReadOptions before = new ReadOptions().setFillCache(false).setIterateUpperBound(journal);
        ReadOptions after = new ReadOptions().setFillCache(false)) {
      readAll(database, before, new byte[0]);
      readAll(database, after, Utf8Keys.upperBound(StoreKey.JOURNAL));
    }
  }

  private static void readAll(RocksDB database, ReadOptions range, byte[] from)
      throws RocksDBException {
    try (RocksIterator entries = database.newIterator(range)) {
      entries.seek(from);
      while (entries.isValid()) {
        entries.next();
      }
      entries.status();
    }
  }

  /**
   * Writes an empty commit, so that even an idle store's log records its first sequence number. If
   * someone puts back an older manifest, the next check then finds a gap between the manifest's
   * last number and this one.
   */
  private void beginLog() throws IOException, StoreException {
    write(nothing -> {});
    // After an accepted loss, this write has lowered the end mark. If a power cut brought the old
    // mark back, the store would be refused again.
    directory.end().sync();
  }

  /**
   * Finds out whether the store has moved, and records the answer, including any decision by an
   * operator.
   */
  private void checkLocation(Consumer<String> report)
      throws IOException, RocksDBException, StoreException {
    byte[] recorded = database.get(LOCATION_KEY);
    isAtRecordedLocation =
        location.isAtRecordedLocation(recorded, database.getLatestSequenceNumber() > 0, report);
    // A crash before the next write leaves a store that counts as moved, which is safe.
    location.renewFingerprint();
    if (!Arrays.equals(recorded, location.record(isAtRecordedLocation))) {
      write(writes -> writes.put(LOCATION_KEY, location.record(isAtRecordedLocation)));
    }
    hasAcceptedLoss = location.isLossAccepted();
  }

  @Override
  public boolean isAtRecordedLocation() {
    return isAtRecordedLocation;
  }

  @Override
  public synchronized void recordLocation() throws StoreException {
    requireUsable();
    write(writes -> writes.put(LOCATION_KEY, location.record(true)));
    try {
      database.pauseBackgroundWork(); // Otherwise, RocksDB might replace CURRENT at the same time.
      try {
        location.renewStamp();
      } finally {
        database.continueBackgroundWork();
      }
    } catch (IOException | RocksDBException e) {
      throw DiskErrors.with("cannot write to the store in " + directory, e);
    }
  }

  @Override
  public synchronized boolean forgetLocation() throws StoreException {
    requireUsable();
    write(writes -> writes.put(LOCATION_KEY, location.record(false)));
    return true;
  }

  @Override
  public boolean hasAcceptedLoss() {
    return hasAcceptedLoss;
  }

  @Override
  public String howToAcceptLoss() {
    return location.howToAcceptLoss();
  }

  @Override
  public String howToTrust() {
    return location.howToTrust();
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
      stopReason = "the store in " + directory + " can no longer be used, because a commit failed";
      throw failed;
    }
  }

  @Override
  public synchronized void scan(
      String prefix, String from, int limit, BiConsumer<String, byte[]> visitor)
      throws StoreException {
    requireUsable();
    runningScans++;
    try (Slice end = new Slice(Utf8Keys.upperBound(prefix));
        ReadOptions range = new ReadOptions().setIterateUpperBound(end);
        RocksIterator entries = database.newIterator(range)) {
      int left = limit;
      for (entries.seek(Utf8Keys.bytes(from)); entries.isValid() && left-- > 0; entries.next()) {
        visitor.accept(Utf8Keys.text(entries.key()), entries.value());
      }
      entries.status();
    } catch (RocksDBException e) {
      throw DiskErrors.with("cannot read the store in " + directory, e);
    } finally {
      runningScans--;
    }
  }

  @Override
  public synchronized void get(List<String> keys, BiConsumer<String, byte[]> visitor)
      throws StoreException {
    requireUsable();
    try {
      for (String key : keys) {
        byte[] value = database.get(Utf8Keys.bytes(key)); // Unlike a scan, this uses the filters.
        if (value != null) {
          visitor.accept(key, value);
        }
      }
    } catch (RocksDBException e) {
      throw DiskErrors.with("cannot read the store in " + directory, e);
    }
  }

  /**
   * Recovers from the files as a restart would, but without releasing the directory. If that
   * succeeds, the returned store replaces this one, which must no longer be used or closed.
   */
  synchronized RocksDbStore reopen(Consumer<String> report) throws StoreException {
    closeDatabase();
    try {
      RocksDbStore next = recover(directory, location, report, _ -> {}, false);
      next.isAtRecordedLocation = isAtRecordedLocation;
      next.hasAcceptedLoss = hasAcceptedLoss;
      return next;
    } catch (IOException | RocksDBException e) {
      throw DiskErrors.with("cannot open the store in " + directory, e);
    }
  }

  private void requireUsable() throws StoreException {
    if (stopReason != null) {
      throw new StoreException(stopReason);
    }
  }

  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    if (runningScans > 0) {
      throw new IllegalStateException("a scan's visitor must not close the store");
    }
    closed = true;
    if (stopReason == null) {
      recordClosing();
      stopReason = "the store in " + directory + " is closed";
    }
    closeDatabase();
    directory.close();
  }

  private void recordClosing() {
    try {
      if (!Arrays.equals(database.get(LOCATION_KEY), location.record(false))) {
        write(writes -> writes.put(LOCATION_KEY, location.lastRecord()));
      }
      location.renewFingerprint();
    } catch (IOException | RocksDBException | StoreException e) {
      // Nothing is lost: the next start finds the store as it would after a crash.
    }
  }

  private void closeDatabase() {
    database.close();
    synced.close();
    settings.close();
  }
}
