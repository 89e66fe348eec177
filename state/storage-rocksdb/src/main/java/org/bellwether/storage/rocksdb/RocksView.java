package org.bellwether.storage.rocksdb;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Versioned;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.StorageException;
import org.bellwether.storage.TableChecksum;
import org.bellwether.storage.View;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/// A RocksDB snapshot, together with the commits that RocksDB did not have yet.
final class RocksView implements View {
    private final Database database;
    /// A running read may still use it after [#dropBacklog].
    private final Snapshot first;
    private volatile State current;
    private final CommitMetadata metadata;
    private final References references = new References(this::release);
    private final AtomicBoolean closed = new AtomicBoolean();

    /// @param backlog commits that were perhaps not in RocksDB when the snapshot was taken. If they were,
    ///                both contain the same rows
    private record State(List<CommitBuffer> backlog, Snapshot snapshot) {}

    RocksView(Database database) {
        database.references.acquire("the storage");
        this.database = database;
        this.metadata = database.metadata();
        var backlog = database.freeze();
        this.first = database.db().getSnapshot();
        this.current = new State(backlog, first);
        if (!backlog.isEmpty()) backlog.getFirst().whenWritten(this::dropBacklog);
    }

    /// Called while RocksDB has exactly the rows of this view, so that these need no more heap.
    private void dropBacklog(Database written) {
        if (!written.equals(database)) return;
        try {
            references.acquire("the view");
        } catch (IllegalStateException closedMeanwhile) {
            return;
        }
        current = new State(List.of(), database.db().getSnapshot());
        references.release();
    }

    @Override
    public CommitMetadata metadata() {
        return metadata;
    }

    @Override
    public @Nullable Bytes scan(Bytes from, Visitor visitor) {
        return scanPrefix(Bytes.EMPTY, from, visitor);
    }

    /// The bound keeps RocksDB from passing over the deleted rows behind the prefix.
    @Override
    public @Nullable Bytes scanPrefix(Bytes prefix, Bytes from, Visitor visitor) {
        return scanPrefix(prefix, from, this::values, visitor);
    }

    @Override
    public TableChecksum sumRows(Runnable pause) {
        var slices = new SumSlices();
        for (var from = Bytes.EMPTY; from != null; pause.run())
            from = scanPrefix(Bytes.EMPTY, from, slices::values, slices);
        return slices.sum.checksum();
    }

    /// Ends each scan soon, because an open iterator keeps memtables and files.
    private final class SumSlices implements Visitor {
        private static final int SLICE_BYTES = 256 << 10;

        final TableChecksum.Sum sum = new TableChecksum.Sum();
        private long bytes;
        /// Whether the next row to visit is a large one, which is in the sum already.
        private boolean isAdded;

        Function<byte[], Versioned> values(RocksIterator rows, ReadOptions reading) {
            return row -> {
                if (!LargeRows.isHead(row)) return Rows.value(row);
                isAdded = true;
                return LargeRows.addTo(sum, database.db(), reading, Rows.key(rows.key()), row);
            };
        }

        @Override
        public boolean visit(Bytes key, Versioned value) {
            if (!isAdded) sum.add(key, value);
            bytes += key.length() + value.value().length();
            if (!isAdded && bytes < SLICE_BYTES) return true;
            isAdded = false;
            bytes = 0;
            return false;
        }
    }

    @Override
    public boolean holdsHeap() {
        return false;
    }

    private @Nullable Bytes scanPrefix(Bytes prefix, Bytes from,
            BiFunction<RocksIterator, ReadOptions, Function<byte[], Versioned>> values,
            Visitor visitor) {
        references.acquire("the view");
        var state = current;
        var to = KeyRange.withPrefix(prefix).to();
        // A scan must not evict rows from the block cache that reads need.
        try (var end = new Slice(to == null ? Rows.endOfKeys() : Rows.key(to));
                var reading = new ReadOptions().setSnapshot(state.snapshot).setFillCache(false)
                        .setIterateUpperBound(end);
                var rows = database.db().newIterator(reading)) {
            rows.seek(Rows.key(from));
            var seen = Database.merged(state.backlog, generation -> generation.rowsFrom(from),
                    new Cursor<Bytes, Versioned>(rows, Rows::key, values.apply(rows, reading)));
            while (seen.next() && seen.key().startsWith(prefix)) {
                if (closed.get()) throw new IllegalStateException("the view is closed");
                if (!visitor.visit(seen.key(), seen.value())) return View.after(seen.key());
            }
            return null;
        } catch (StorageException failed) {
            throw database.failureOfView(failed);
        } finally {
            references.release();
        }
    }

    @Override
    public void scanBack(KeyRange range, Visitor visitor) {
        references.acquire("the view");
        var state = current;
        var to = range.to();
        try (var first = new Slice(Rows.key(range.from()));
                var end = new Slice(to == null ? Rows.endOfKeys() : Rows.key(to));
                var reading = new ReadOptions().setSnapshot(state.snapshot).setFillCache(false)
                        .setIterateLowerBound(first).setIterateUpperBound(end);
                var rows = database.db().newIterator(reading)) {
            rows.seekToLast();
            var seen = Database.merged(state.backlog, generation -> generation.rowsBefore(to),
                    new Cursor<Bytes, Versioned>(rows, Rows::key, values(rows, reading), true));
            while (seen.next() && range.contains(seen.key())) {
                if (closed.get()) throw new IllegalStateException("the view is closed");
                if (!visitor.visit(seen.key(), seen.value())) return;
            }
        } catch (StorageException failed) {
            throw database.failureOfView(failed);
        } finally {
            references.release();
        }
    }

    @Override
    public @Nullable Versioned get(Bytes key) {
        references.acquire("the view");
        var state = current;
        try (var reading = new ReadOptions().setSnapshot(state.snapshot)) {
            for (var generation : state.backlog)
                if (generation.determines(key)) return generation.get(key);
            var row = database.db().get(reading, Rows.key(key));
            if (row == null) return null;
            return LargeRows.read(database.db(), reading.setFillCache(false), () -> key, row);
        } catch (RocksDBException failed) {
            throw database
                    .failureOfView(RocksFailures.translate("cannot read the stored data", failed));
        } finally {
            references.release();
        }
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) references.release();
    }

    private Function<byte[], Versioned> values(RocksIterator rows, ReadOptions reading) {
        Supplier<Bytes> key = () -> Rows.key(rows.key());
        return row -> LargeRows.read(database.db(), reading, key, row);
    }

    private void release() {
        for (var snapshot : first.equals(current.snapshot)
                ? List.of(first)
                : List.of(first, current.snapshot)) {
            database.db().releaseSnapshot(snapshot);
            snapshot.close();
        }
        current = new State(List.of(), first);
        database.references.release();
    }
}
