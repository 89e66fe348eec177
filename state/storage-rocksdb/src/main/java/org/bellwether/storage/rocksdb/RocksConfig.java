package org.bellwether.storage.rocksdb;

import java.time.Duration;

/// Limits for the resources of the tables. They use about `cacheBytes + memtableBytes × (memtablesMax + 1)` of native
/// memory in addition to the heap, more while views are open, and `rowBytes` of the heap.
///
/// *How to share out memory.* A row in the row cache is read several times as fast as one in the block cache, so the
/// heap that a node does not need otherwise is best spent there. A million keys of 16 bytes with values of 128 bytes
/// take 220 MB there, and 180 MB in the block cache. The block cache should have at least 4 MB per million keys, for
/// their indexes and filters; with less, reads load these again. Larger memtables than the default do not help reads.
///
/// @param rowBytes      cache for rows that were read or written recently; 0 for none
/// @param cacheBytes    cache for blocks of files, with their indexes and filters
/// @param memtableBytes commits that are collected before they are written to a file
/// @param memtablesMax  full memtables that may wait to be written before the storage is congested
/// @param openFilesMax  open files
/// @param compressed    whether values are compressed on disk, with LZ4
/// @param compacts      whether files are merged in the background, which needs space for a second copy of them
/// @param patience      longer reads count as slow; reads from the page cache take microseconds. Zero if every disk
///                      counts as slow
public record RocksConfig(long rowBytes, long cacheBytes, long memtableBytes, int memtablesMax,
        int openFilesMax, boolean compressed, boolean compacts, Duration patience) {
    public static final int OPEN_FILES_MIN = 16;
    private static final long MIB = 1 << 20;
    private static final long MEMTABLE_BYTES_MIN = 64 * 1024;
    private static final long NATIVE_BYTES_MIN = 8 * MIB;

    private static final long ROW_BYTES_MAX = 48 * MIB;
    /// The row cache takes at most this fraction of the heap.
    private static final int ROWS_SHARE = 20;
    private static final long HEAP_WITHOUT_ROWS_BYTES = 512 * MIB;

    public static final RocksConfig DEFAULT = ofHeap(Runtime.getRuntime().maxMemory());

    /// Returns the default limits; with a heap of less than 1 GiB, the row cache is smaller.
    static RocksConfig ofHeap(long heapBytes) {
        return new RocksConfig(Math.min(ROW_BYTES_MAX, heapBytes / ROWS_SHARE), 32 * MIB, 32 * MIB,
                3, 512, true, true, Duration.ofMillis(10));
    }

    /// Returns limits with which the tables use this much memory outside of the heap: half of it, but at most
    /// 128 MiB, for memtables, and the rest for the block cache. The row cache takes its part of the heap as in
    /// [#DEFAULT].
    ///
    /// @param bytes at least 8 MiB
    public static RocksConfig ofNativeMemory(long bytes) {
        if (bytes < NATIVE_BYTES_MIN) {
            throw new IllegalArgumentException("the tables need at least "
                    + NATIVE_BYTES_MIN / MIB + " MiB outside of the heap");
        }
        long memtableBytes = Math.min(DEFAULT.memtableBytes,
                bytes / 2 / (DEFAULT.memtablesMax + 1));
        return new RocksConfig(DEFAULT.rowBytes,
                bytes - memtableBytes * (DEFAULT.memtablesMax + 1), memtableBytes,
                DEFAULT.memtablesMax, DEFAULT.openFilesMax, true, true, DEFAULT.patience);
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
                compressed, compacts, patience);
    }

    /// Returns these limits with a larger row cache, for a node with a large heap: half of what exceeds 512 MiB, but at
    /// most half as much as the block cache, because the heap may belong to a program around the node.
    public RocksConfig withRowsInHeap(long heapBytes) {
        long spare = Math.max(0, heapBytes - HEAP_WITHOUT_ROWS_BYTES);
        return withRowBytes(rowBytes + Math.min(spare / 2, cacheBytes / 2));
    }

    public RocksConfig withOpenFilesMax(int files) {
        return new RocksConfig(rowBytes, cacheBytes, memtableBytes, memtablesMax, files,
                compressed, compacts, patience);
    }

    public RocksConfig withCompressed(boolean yes) {
        return new RocksConfig(rowBytes, cacheBytes, memtableBytes, memtablesMax, openFilesMax, yes,
                compacts, patience);
    }

    /// For tables that are written once, with little free space. They are merged when they are next opened with
    /// compaction.
    public RocksConfig withoutCompaction() {
        return new RocksConfig(rowBytes, cacheBytes, memtableBytes, memtablesMax, openFilesMax,
                compressed, false, patience);
    }

    RocksConfig withPatience(Duration longest) {
        return new RocksConfig(rowBytes, cacheBytes, memtableBytes, memtablesMax, openFilesMax,
                compressed, compacts, longest);
    }

    public RocksConfig withRowBytes(long bytes) {
        return new RocksConfig(bytes, cacheBytes, memtableBytes, memtablesMax, openFilesMax,
                compressed, compacts, patience);
    }
}
