package org.bellwether.storage.rocksdb;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Versioned;
import org.bellwether.storage.View;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/// The rows after a numbered key, which [SequentialReads] expects to be read soon. One scan finds
/// them in a fraction of the time of a lookup for each.
///
/// *Threads.* One of the [Readers] fills it. The event loop uses it once it [#isLoaded].
final class RowWindow {
    /// The end of a key that counts as its number. All keys of a window begin with the same rest.
    static final int NUMBER_BYTES = 4;
    /// A longer row is left out, because its lookup costs little beside its copy.
    private static final int ROW_BYTES_MAX = 32 << 10;
    private static final int OBJECT_BYTES_PER_ROW = 192;
    private static final long SKIPPED_TOMBSTONES_MAX = 1_000;

    private final Database database;
    private final Bytes after;
    private final long bytesMax;
    /// RocksDB had all commits up to this one before the scan began.
    private final long writtenIndex;
    private final List<LoadedRow> rows = new ArrayList<>();
    private volatile boolean isLoaded;

    private record LoadedRow(Bytes key, Versioned value) {}

    RowWindow(Database database, Bytes after, long bytesMax) {
        this.database = database;
        this.after = after;
        this.bytesMax = bytesMax;
        this.writtenIndex = database.writtenMetadata().appliedIndex();
    }

    long bytesMax() {
        return bytesMax;
    }

    /// @return false if the readers are too busy
    boolean loadOn(Readers readers) {
        return readers.run(this::load, () -> isLoaded = true);
    }

    boolean isLoaded() {
        return isLoaded;
    }

    private void load() {
        var prefix = Bytes.wrap(Arrays.copyOf(after.array(), after.length() - NUMBER_BYTES));
        var to = KeyRange.withPrefix(prefix).to();
        database.references.acquire("the state");
        try (var end = new Slice(to == null ? Rows.endOfKeys() : Rows.key(to));
                var reading = new ReadOptions().setFillCache(false).setIterateUpperBound(end)
                        .setMaxSkippableInternalKeys(SKIPPED_TOMBSTONES_MAX);
                var stored = database.db().newIterator(reading)) {
            stored.seek(Rows.key(View.after(after)));
            collect(stored);
        } finally {
            database.references.release();
        }
    }

    /// An error only ends the window. The lookup of that row reports it.
    private void collect(RocksIterator stored) {
        var buffer = ByteBuffer.allocate(ROW_BYTES_MAX);
        for (long bytes = 0; bytes < bytesMax && stored.isValid(); stored.next()) {
            var key = Rows.key(stored.key());
            int length = stored.value(buffer.clear());
            bytes += OBJECT_BYTES_PER_ROW + key.length() + length;
            if (length <= ROW_BYTES_MAX && !LargeRows.isHead(buffer.array()))
                rows.add(new LoadedRow(key, Rows.value(buffer.array(), 0, length)));
        }
    }

    /// Returns null if the window is empty.
    @Nullable
    Bytes lastKey() {
        return rows.isEmpty() ? null : rows.getLast().key;
    }

    /// Adds the rows that no later commit has changed.
    ///
    /// @return false if these are unknown, because later commits have left the [Backlog]
    boolean addTo(RowCache cache) {
        // In this order, because a buffer counts as written before it leaves the backlog.
        var unchanged = rows.stream().filter(row -> database.findBuffer(row.key) == null).toList();
        if (database.writtenMetadata().appliedIndex() != writtenIndex) return false;
        unchanged.forEach(row -> cache.put(row.key, row.value));
        return true;
    }
}
