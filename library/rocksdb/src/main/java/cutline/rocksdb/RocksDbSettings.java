package cutline.rocksdb;

import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.Filter;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.WALRecoveryMode;

/** RocksDB's settings, for a small state that changes quickly, and a journal that may be huge. */
final class RocksDbSettings implements AutoCloseable {

  private static final long MEBIBYTE = 1 << 20;

  private final Cache cache = new LRUCache(32 * MEBIBYTE);

  /** Most look-ups are for a client's new key, which the filters answer without reading a block. */
  private final Filter filter = new BloomFilter(10);

  /** Indexes and filters grow with the journal, so they are split up, and share the cache. */
  private final BlockBasedTableConfig tables =
      new BlockBasedTableConfig()
          .setBlockCache(cache)
          .setFilterPolicy(filter)
          .setIndexType(IndexType.kTwoLevelIndexSearch)
          .setPartitionFilters(true)
          .setCacheIndexAndFilterBlocks(true);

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
          .setTargetFileSizeMultiplier(2)
          .setMaxBytesForLevelBase(32 * MEBIBYTE)
          .setMaxManifestFileSize(MEBIBYTE)
          .setBytesPerSync(256 << 10)
          .setMaxBackgroundJobs(2)
          .setMaxOpenFiles(512)
          .setTableFormatConfig(tables)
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
    filter.close();
    cache.close();
  }
}
