package org.bellwether.storage.rocksdb;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.RowOrder;
import org.bellwether.storage.RowStorage.Change;
import org.jspecify.annotations.Nullable;

/// Consecutive commits that are kept in memory until RocksDB gets them together. RocksDB gets only the last value of
/// each key, and the rows in key order. This is faster, because most of the time for an insertion is spent finding
/// its place, and the places of neighbouring keys are close to each other.
///
/// *Threads.* The event loop fills the buffer. After it was frozen, any thread can read it.
final class CommitBuffer {
    private static final byte[] NOTHING = {};

    private boolean replacesAll;
    private final FlatRows rows = new FlatRows();
    private final LargeRows largeRows = new LargeRows();
    private final BufferedExpiries durations = new BufferedExpiries();
    private final BufferedExpiries dates = new BufferedExpiries();
    private CommitMetadata metadata = CommitMetadata.NONE;
    private long growth;
    private final List<Consumer<Database>> listeners = new ArrayList<>(0);
    private @Nullable Database writtenTo;

    void add(List<Change> changes) {
        for (int i = 0; i < changes.size(); i++) {
            rows.warmAhead(changes, i);
            var change = changes.get(i);
            var key = change.key();
            var value = change.value();
            rows.put(key, value, change.before() == null);
            largeRows.add(change);
            growth += (value == null ? 0 : 1) - (change.before() == null ? 0 : 1);
            long was = change.before() == null ? Versioned.NEVER : change.before().expires();
            long is = value == null ? Versioned.NEVER : value.expires();
            if (was == is) continue;
            if (was != Versioned.NEVER) expiries(was).change(was, key, false);
            if (is != Versioned.NEVER) expiries(is).change(is, key, true);
        }
    }

    /// Ends a commit whose changes were added.
    ///
    /// @param replaces whether all rows in older buffers and in RocksDB are obsolete
    void commit(CommitMetadata now, boolean replaces) {
        metadata = now;
        replacesAll |= replaces;
    }

    /// Returns the deadlines of the same kind as this one.
    BufferedExpiries expiries(long deadline) {
        return deadline < 0 ? dates : durations;
    }

    /// @param listener called when RocksDB has this buffer, which must be the newest, and no later one
    synchronized void whenWritten(Consumer<Database> listener) {
        if (writtenTo == null) {
            listeners.add(listener);
        } else {
            listener.accept(writtenTo);
        }
    }

    synchronized void onWritten(Database database) {
        writtenTo = database;
        listeners.forEach(listener -> listener.accept(database));
        listeners.clear();
    }

    boolean replacesAll() {
        return replacesAll;
    }

    boolean isEmpty() {
        return metadata.equals(CommitMetadata.NONE);
    }

    /// Returns the metadata of the last commit in this buffer.
    CommitMetadata metadata() {
        return metadata;
    }

    long bytes() {
        return rows.bytes() + durations.bytes() + dates.bytes();
    }

    /// Returns the number of rows that RocksDB gets from this frozen buffer, including tombstones.
    int size() {
        return rows.order().size();
    }

    /// Like [#size], with the rows that came and went.
    int changedRows() {
        return rows.size();
    }

    /// Returns how many more rows the tables have after these commits.
    long growth() {
        return growth;
    }

    Bytes keyAt(int rank) {
        return rows.key(rows.order().place(rank));
    }

    /// [RowOrder#rankOf]
    int rankOf(Bytes key) {
        return rows.order().rankOf(key);
    }

    /// Whether this buffer determines the value of the key, so that older ones do not count.
    boolean determines(Bytes key) {
        return replacesAll || rows.contains(key);
    }

    @Nullable
    Versioned get(Bytes key) {
        return rows.get(key);
    }

    /// Writes all changes to a batch, in key order.
    void copy(Batch to) {
        copyStart(to, size());
        copyEnd(to, size());
    }

    /// Like [#copy(Batch)], with the run in a file of its own.
    void copy(FileBatch to, NewKeyRun run) {
        copyStart(to, run.from());
        if (!run.isEmpty()) {
            to.endFile();
            copyRows(to, run.from(), run.end());
            to.endFile();
        }
        copyEnd(to, run.end());
    }

    private void copyStart(Batch to, int endRank) {
        // One tombstone covers all keys and expiry times.
        if (replacesAll) to.deleteRange(Rows.key(Bytes.EMPTY), Rows.end());
        to.put(Rows.metadataKey(), Rows.metadata(metadata));
        copyRows(to, 0, endRank);
    }

    private void copyRows(Batch to, int fromRank, int endRank) {
        var order = rows.order();
        for (int rank = fromRank; rank < endRank; rank++)
            rows.copy(order.place(rank), to, splitsLargeRows());
    }

    private void copyEnd(Batch to, int fromRank) {
        copyRows(to, fromRank, size());
        for (var ofKind : List.of(durations, dates)) {
            for (var each : ofKind.all()) {
                if (each.getValue())
                    to.put(Rows.expiry(each.getKey()), NOTHING);
                else
                    to.delete(Rows.expiry(each.getKey()));
            }
        }
        if (splitsLargeRows()) largeRows.copyParts(to);
    }

    private boolean splitsLargeRows() {
        return metadata.version() >= LargeRows.RULES_VERSION;
    }

    Merged.Source<Bytes, Versioned> rowsFrom(Bytes key) {
        var order = rows.order();
        return rowsFrom(order, order.rankOf(key), 1);
    }

    /// Returns the rows in descending order.
    ///
    /// @param end null to begin with the last row
    Merged.Source<Bytes, Versioned> rowsBefore(@Nullable Bytes end) {
        var order = rows.order();
        return rowsFrom(order, (end == null ? order.size() : order.rankOf(end)) - 1, -1);
    }

    private Merged.Source<Bytes, Versioned> rowsFrom(RowOrder order, int rank, int step) {
        return new Merged.Source<>() {
            private int next = rank;
            private @Nullable Bytes at = read();

            private @Nullable Bytes read() {
                return next >= 0 && next < order.size() ? rows.key(order.place(next)) : null;
            }

            @Override
            public @Nullable Bytes key() {
                return at;
            }

            @Override
            public @Nullable Versioned value() {
                return rows.value(order.place(next));
            }

            @Override
            public void next() {
                next += step;
                at = read();
            }
        };
    }
}
