package org.bellwether.storage.rocksdb;

/// RocksDB's statistics of the tables, for operators.
///
/// @param memtableBytes          commits in memory that are not in a file yet
/// @param blockCacheBytes        cached parts of files
/// @param pendingCompactionBytes estimated size of the files that must still be compacted
/// @param level0Files            files that were written and not compacted yet
public record RocksStatistics(long memtableBytes, long blockCacheBytes, long pendingCompactionBytes,
        long level0Files) {}
