package org.bellwether.storage.rocksdb;

import java.util.LinkedHashMap;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.memory.HeapSizes;
import org.bellwether.storage.PreparedChanges;
import org.bellwether.storage.RowIndex;
import org.bellwether.storage.RowStorage.Change;
import org.jspecify.annotations.Nullable;

/// A cache for the newest version of rows that were read or written recently. Most of the time for a read from
/// RocksDB is spent in the native call, not on the disk. Absent keys are not cached. Scans use views and evict nothing.
///
/// Short rows are copied into a [FlatCache]; long rows are kept as objects, because copying them would be expensive.
///
/// *Threads.* The event loop, which alone knows the order of reads and commits.
final class RowCache {
    /// Estimated memory per long row, in addition to its key and value: their objects and the map entry.
    private static final long ROW_BYTES = 240;
    /// A larger commit empties the cache. Its rows would take long to copy, and evict most others.
    private static final int CHANGES_MAX = 100_000;

    private final long ceilingBytes;
    private long bytesMax;
    private FlatCache shortRows;
    /// Least recently used first. Long rows may use the memory that short rows do not need.
    private final LinkedHashMap<Bytes, Versioned> longRows = new LinkedHashMap<>(16, 0.75f, true);
    private long longBytes;

    RowCache(long bytesMax) {
        this.ceilingBytes = bytesMax;
        this.bytesMax = bytesMax;
        this.shortRows = empty();
    }

    private FlatCache empty() {
        return new FlatCache(ceilingBytes / 4 * 3);
    }

    private static long bytesOf(Bytes key, Versioned row) {
        return ROW_BYTES + key.length() + HeapSizes.ofArray(row.value().length());
    }

    @Nullable
    Versioned get(Bytes key) {
        var row = shortRows.get(key);
        return row == null ? longRows.get(key) : row;
    }

    /// [RowIndex#warm]
    void warm(List<Bytes> keys) {
        shortRows.warm(keys);
    }

    void put(Bytes key, Versioned row) {
        if (shortRows.accepts(key, row)) {
            removeLong(key);
            shortRows.put(key, row);
        } else {
            shortRows.remove(key);
            removeLong(key);
            // It would evict all other long rows, and then itself.
            if (bytesOf(key, row) > bytesMax - shortRows.bytes()) return;
            longRows.put(key, row);
            longBytes += bytesOf(key, row);
        }
        evictLongRows();
    }

    /// Sets the memory that the rest of the node leaves to this cache.
    void limitTo(long bytes) {
        bytesMax = Math.clamp(bytes, 0, ceilingBytes);
        shortRows.limitTo(bytesMax);
        evictLongRows();
    }

    private void evictLongRows() {
        while (bytes() > bytesMax && !longRows.isEmpty()) {
            var oldest = longRows.pollFirstEntry();
            longBytes -= bytesOf(oldest.getKey(), oldest.getValue());
        }
    }

    private void removeLong(Bytes key) {
        if (longRows.isEmpty()) return;
        var before = longRows.remove(key);
        if (before != null) longBytes -= bytesOf(key, before);
    }

    /// Updates the cache after a commit. The rows of a large one would take too long to copy.
    void changed(List<Change> changes) {
        if (changes.size() > CHANGES_MAX) {
            clear();
            return;
        }
        for (var change : changes) {
            var value = change.value();
            if (value == null || changes instanceof PreparedChanges) {
                shortRows.remove(change.key());
                removeLong(change.key());
            } else {
                put(change.key(), value);
            }
        }
    }

    void clear() {
        shortRows = empty();
        longRows.clear();
        longBytes = 0;
    }

    long bytes() {
        return shortRows.bytes() + longBytes;
    }
}
