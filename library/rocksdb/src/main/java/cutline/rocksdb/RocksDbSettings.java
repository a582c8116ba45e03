package cutline.rocksdb;

import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.Cache;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.WALRecoveryMode;

/** RocksDB's settings, for a state of a few megabytes that changes quickly. */
final class RocksDbSettings implements AutoCloseable {

  private static final long MEBIBYTE = 1 << 20;

  private final Cache cache = new LRUCache(4 * MEBIBYTE);
  private final Options options =
      new Options()
          .setCreateIfMissing(true)
          .setParanoidChecks(true)
          .setWriteDbidToManifest(true)
          .setWalRecoveryMode(WALRecoveryMode.TolerateCorruptedTailRecords)
          // Never recycle logs: Cutline's checks can't handle the old records that remain in a
          // recycled log.
          .setRecycleLogFileNum(0)
          // The process stops after a failed write, so RocksDB must not retry in the background.
          .setMaxBgErrorResumeCount(0)
          .setWriteBufferSize(4 * MEBIBYTE)
          .setMaxWriteBufferNumber(2)
          // Random updates touch every file, so a compaction costs about the same after 12
          // flushes as after the default of 4.
          .setLevel0FileNumCompactionTrigger(12)
          .setMaxTotalWalSize(32 * MEBIBYTE)
          .setTargetFileSizeBase(8 * MEBIBYTE)
          .setMaxBytesForLevelBase(32 * MEBIBYTE)
          .setMaxManifestFileSize(MEBIBYTE)
          .setBytesPerSync(256 << 10)
          .setMaxBackgroundJobs(2)
          .setMaxOpenFiles(64)
          .setTableFormatConfig(new BlockBasedTableConfig().setBlockCache(cache))
          .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
          .setKeepLogFileNum(2)
          .setMaxLogFileSize(MEBIBYTE)
          .setStatsDumpPeriodSec(0)
          .setStatsPersistPeriodSec(0);

  RocksDbSettings() {}

  Options options() {
    return options;
  }

  @Override
  public void close() {
    options.close();
    cache.close();
  }
}
