package org.bellwether.storage.rocksdb;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.Env;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileManager;
import org.rocksdb.SstPartitionerFixedPrefixFactory;
import org.rocksdb.TablePropertiesCollectorFactory;

/// RocksDB's options, with their reasons, and the resources that all states of a storage share.
final class Tuning implements AutoCloseable {
    /// Until an upgrade is finalized, a node can go back to the last release, whose RocksDB must then
    /// read these files. RocksDB's default rises with its version.
    private static final int FILE_FORMAT = 6;
    private static final int BLOOM_BITS_PER_KEY = 10;
    private static final int BACKGROUND_JOBS = 2;
    /// Number of files in level 0 that starts a compaction.
    static final int LEVEL0_FILES = 8;
    private static final long INFO_LOG_BYTES_MAX = 1 << 20;
    private static final int INFO_LOGS_MAX = 2;
    private static final long SYNC_EVERY_BYTES = 1 << 20;
    private static final int CACHE_SHARD_BITS_MAX = 4;
    /// The cache does not keep a block that is larger than a shard, and a value may have some megabytes.
    private static final long CACHE_SHARD_BYTES_MIN = 32 << 20;
    /// This part of the cache keeps indexes and filters although more data was read since: each read needs them.
    private static final double CACHED_INDEXES_SHARE = 0.85;
    /// A larger block holds several long keys. Neighbouring keys often begin alike, and only the first of
    /// [#KEYS_PER_RESTART] in a block is stored as a whole.
    private static final int BLOCK_BYTES = 8 << 10;
    /// A row that does not fit begins a new block, even if this much of the old one stays free.
    /// Otherwise each read of a small row would load the megabytes of a large neighbour.
    private static final int BLOCK_FREE_PERCENT_MAX = 99;
    private static final int INDEX_BLOCK_BYTES = 16 << 10;
    private static final int KEYS_PER_RESTART = 16;
    /// Enough for 15 bits per row of 150 bytes.
    private static final double MEMTABLE_FILTER_SHARE = 0.02;
    /// Above this number of memtables, writes are refused. A node that respects `congested` stays far below it.
    private static final int MEMTABLES_PER_CONGESTION = 16;

    /// A file with a larger share of tombstones is merged soon, because every scan has to skip them.
    /// While workers drain a backlog, up to three quarters of each new file are tombstones, and to merge each at once
    /// would rewrite the head of the queue every few seconds.
    private static final double TOMBSTONES_SHARE = 0.9;
    /// A file with this many tombstones among twice as many rows is merged soon too. A memtable can hold more.
    private static final long DENSE_TOMBSTONES = 100_000;

    private final RocksConfig config;
    private final Cache cache;
    private final BloomFilter filter = new BloomFilter(BLOOM_BITS_PER_KEY);

    Tuning(RocksConfig config) {
        this.config = config;
        this.cache = new LRUCache(config.cacheBytes(), shardBits(config.cacheBytes()), false,
                CACHED_INDEXES_SHARE);
    }

    static int shardBits(long cacheBytes) {
        long shards = Math.max(1, cacheBytes / CACHE_SHARD_BYTES_MIN);
        return Math.min(CACHE_SHARD_BITS_MAX, Long.SIZE - 1 - Long.numberOfLeadingZeros(shards));
    }

    /// The index and the filter of a file have some megabytes. They are divided into small blocks, so that a read
    /// needs only one of each, and the cache can keep those that are used.
    private BlockBasedTableConfig files() {
        return new BlockBasedTableConfig().setBlockCache(cache).setFilterPolicy(filter)
                .setFormatVersion(FILE_FORMAT).setBlockSize(BLOCK_BYTES)
                .setBlockSizeDeviation(BLOCK_FREE_PERCENT_MAX)
                .setIndexType(IndexType.kTwoLevelIndexSearch).setPartitionFilters(true)
                .setMetadataBlockSize(INDEX_BLOCK_BYTES)
                .setIndexBlockRestartInterval(KEYS_PER_RESTART).setEnableIndexCompression(false)
                // Counted in the cache's limit, instead of additional memory for every file.
                .setCacheIndexAndFilterBlocks(true)
                .setCacheIndexAndFilterBlocksWithHighPriority(true)
                .setPinTopLevelIndexAndFilter(true).setPinL0FilterAndIndexBlocksInCache(true);
    }

    Options options() {
        var options = fresh();
        detectFreeSpace(options);
        options.setTableFormatConfig(files())
                .setWriteBufferSize(config.memtableBytes())
                .setMaxOpenFiles(config.openFilesMax())
                .setMaxBackgroundJobs(BACKGROUND_JOBS).setBytesPerSync(SYNC_EVERY_BYTES);
        // Most reads find their key in a file, and need not search the memtables.
        options.setMemtableWholeKeyFiltering(true)
                .setMemtablePrefixBloomSizeRatio(MEMTABLE_FILTER_SHARE);
        // The kernel reads ahead when it sees sequential reads, as of a snapshot or of workers that
        // drain a long queue. Otherwise each block would wait for the disk.
        options.setAdviseRandomOnOpen(false);
        neverStall(options);
        // Halves the number of compactions for keys that are written repeatedly, at the cost of more filter checks
        // per read.
        options.setLevelZeroFileNumCompactionTrigger(LEVEL0_FILES);
        // [CompactionPace] enables merges when it has fitted their size to the disk.
        options.setDisableAutoCompactions(true);
        if (config.compacts()) {
            options.setTablePropertiesCollectorFactory(List.of(TablePropertiesCollectorFactory
                    .NewCompactOnDeletionCollectorFactory(2 * DENSE_TOMBSTONES, DENSE_TOMBSTONES,
                            TOMBSTONES_SHARE)));
        }
        compress(options);
        separateKindsOfRows(options);
        // There is only one writer.
        options.setAllowConcurrentMemtableWrite(false).setEnableWriteThreadAdaptiveYield(false);
        // Only `flush` promises durability, and closing must not wait.
        options.setAvoidFlushDuringShutdown(true);
        options.setSkipStatsUpdateOnDbOpen(true);
        // On ext4, an allocation that fails keeps what it got: the space reserved for a start.
        options.setManifestPreallocationSize(0);
        options.setStatsDumpPeriodSec(0).setStatsPersistPeriodSec(0);
        options.setInfoLogLevel(InfoLogLevel.WARN_LEVEL).setMaxLogFileSize(INFO_LOG_BYTES_MAX)
                .setKeepLogFileNum(INFO_LOGS_MAX);
        return options;
    }

    /// For reading only. A database then opens without some of its files, and no file pins memory.
    Options optionsForCorruptFiles() {
        return options().setParanoidChecks(false)
                .setTableFormatConfig(files().setPinL0FilterAndIndexBlocksInCache(false));
    }

    /// After the disk was full, RocksDB's `SstFileManager` checks every 5 s for free space. It looks only at the directory
    /// of the first database that used it, so each database needs its own: a replaced one is deleted. The options keep
    /// the native object.
    private static void detectFreeSpace(Options options) {
        try (var space = new SstFileManager(Env.getDefault())) {
            options.setSstFileManager(space);
        } catch (RocksDBException failed) {
            throw RocksFailures.translate("cannot configure the storage engine", failed);
        }
    }

    /// A batch is sorted by key ([CommitBuffer]). With this option, RocksDB starts the search for a row's place in
    /// the memtable at the previous row. Its Java interface offers the option only as text. All rows of a kind start
    /// with the same byte ([Rows]).
    private static Options fresh() {
        var hint = new Properties();
        hint.setProperty("memtable_insert_with_hint_prefix_extractor", "rocksdb.FixedPrefix.1");
        try (var database = new DBOptions();
                var rows = Objects.requireNonNull(
                        ColumnFamilyOptions.getColumnFamilyOptionsFromProps(hint),
                        "RocksDB does not know " + hint)) {
            return new Options(database, rows);
        }
    }

    /// By default, RocksDB delays writes when flushes or compactions are behind. Here the node's event loop must not
    /// wait, so all these limits are off, and `congested` reports when the node must reduce the load.
    private void neverStall(Options options) {
        options.setLevel0SlowdownWritesTrigger(Integer.MAX_VALUE)
                .setLevel0StopWritesTrigger(Integer.MAX_VALUE)
                .setSoftPendingCompactionBytesLimit(0).setHardPendingCompactionBytesLimit(0);
        options.setMaxWriteBufferNumber(config.memtablesMax() * MEMTABLES_PER_CONGESTION);
    }

    /// A compaction begins a new file for each kind of [Rows]. So no file spans the gap between the
    /// metadata and the lowest key, where an import adds its [NewKeyRun]s.
    private static void separateKindsOfRows(Options options) {
        try (var byFirstByte = new SstPartitionerFixedPrefixFactory(1)) {
            options.setSstPartitionerFactory(byFirstByte);
        }
    }

    /// The two uppermost levels are not compressed: their files are short-lived, and recent data is read most.
    private void compress(Options options) {
        int levels = options.numLevels();
        var perLevel = new ArrayList<CompressionType>(levels);
        for (int level = 0; level < levels; level++) {
            perLevel.add(config.compressed() && level >= 2
                    ? CompressionType.LZ4_COMPRESSION
                    : CompressionType.NO_COMPRESSION);
        }
        options.setCompressionPerLevel(List.copyOf(perLevel));
    }

    @Override
    public void close() {
        filter.close();
        cache.close();
    }
}
