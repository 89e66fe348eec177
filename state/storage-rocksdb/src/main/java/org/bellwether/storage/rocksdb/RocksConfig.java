package org.bellwether.storage.rocksdb;

import java.time.Duration;
import org.bellwether.memory.MemoryBudget;

/// Limits for the resources of the tables. They use about `cacheBytes + memtableBytes × (memtablesMax + 1)` of native
/// memory in addition to the heap, more while views are open, and `rowBytes` of the heap.
///
/// *How to share out memory.* A row in the row cache is read several times as fast as one in the block cache, so the
/// heap that a node does not need otherwise is best spent there. A million keys of 16 bytes with values of 128 bytes
/// take 190 MB there, and 180 MB in the block cache. The block cache should have at least 4 MB per million keys, for
/// their indexes and filters; with less, reads load these again. Larger memtables than the default do not help reads.
///
/// @param rowBytes          cache for rows that were read or written recently; 0 for none
/// @param cacheBytes        cache for blocks of files, with their indexes and filters
/// @param memtableBytes     commits that are collected before they are written to a file
/// @param memtablesMax      full memtables that may wait to be written before the storage is
///                          congested
/// @param openFilesMax      open files
/// @param compressed        whether values are compressed on disk, with LZ4
/// @param compacts          whether files are merged in the background, which needs space for a
///                          second copy of them
/// @param slowReadThreshold longer reads count as slow; reads from the page cache take
///                          microseconds. Zero if every disk counts as slow
public record RocksConfig(long rowBytes, long cacheBytes, long memtableBytes, int memtablesMax,
        int openFilesMax, boolean compressed, boolean compacts, Duration slowReadThreshold) {
    public static final int OPEN_FILES_MIN = 16;
    private static final long MEMTABLE_BYTES_MIN = 64 * 1024;
    private static final int MEMTABLES_MAX = 3;

    /// For tools that work on a stopped node.
    public static final RocksConfig DEFAULT = new RocksConfig(
            MemoryBudget.embedded(0).rowCacheBytes(), 32 << 20, 32 << 20, MEMTABLES_MAX, 512, true,
            true, Duration.ofMillis(10));

    /// @param budget of a node with tables on RocksDB
    public static RocksConfig of(MemoryBudget budget) {
        return new RocksConfig(budget.rowCacheBytes(), budget.blockCacheBytes(),
                budget.memtableBytes() / (MEMTABLES_MAX + 1), MEMTABLES_MAX, DEFAULT.openFilesMax,
                true, true, DEFAULT.slowReadThreshold);
    }

    public RocksConfig {
        if (rowBytes < 0) throw new IllegalArgumentException("rowBytes " + rowBytes);
        if (cacheBytes < 0) throw new IllegalArgumentException("cacheBytes " + cacheBytes);
        if (memtableBytes < MEMTABLE_BYTES_MIN) {
            throw new IllegalArgumentException("memtableBytes must be at least "
                    + MEMTABLE_BYTES_MIN);
        }
        if (memtablesMax < 1 || memtablesMax > 64) {
            throw new IllegalArgumentException("memtablesMax must be from 1 to 64");
        }
        if (openFilesMax < OPEN_FILES_MIN)
            throw new IllegalArgumentException("openFilesMax must be at least " + OPEN_FILES_MIN);
    }

    public RocksConfig withCacheBytes(long bytes) {
        return new RocksConfig(rowBytes, bytes, memtableBytes, memtablesMax, openFilesMax,
                compressed, compacts, slowReadThreshold);
    }

    public RocksConfig withOpenFilesMax(int files) {
        return new RocksConfig(rowBytes, cacheBytes, memtableBytes, memtablesMax, files,
                compressed, compacts, slowReadThreshold);
    }

    public RocksConfig withCompressed(boolean yes) {
        return new RocksConfig(rowBytes, cacheBytes, memtableBytes, memtablesMax, openFilesMax, yes,
                compacts, slowReadThreshold);
    }

    /// For tables that are written once, with little free space. They are merged when they are next opened with
    /// compaction.
    public RocksConfig withoutCompaction() {
        return new RocksConfig(rowBytes, cacheBytes, memtableBytes, memtablesMax, openFilesMax,
                compressed, false, slowReadThreshold);
    }

    RocksConfig withSlowReadThreshold(Duration longest) {
        return new RocksConfig(rowBytes, cacheBytes, memtableBytes, memtablesMax, openFilesMax,
                compressed, compacts, longest);
    }

    public RocksConfig withRowBytes(long bytes) {
        return new RocksConfig(bytes, cacheBytes, memtableBytes, memtablesMax, openFilesMax,
                compressed, compacts, slowReadThreshold);
    }
}
