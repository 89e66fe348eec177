package org.bellwether.storage.rocksdb;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Versioned;
import org.bellwether.storage.CommitMetadata;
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
    /// Commits that were perhaps not in RocksDB when the snapshot was taken. If they were, both contain the same
    /// rows.
    private final List<CommitBuffer> backlog;
    private final Snapshot snapshot;
    private final CommitMetadata metadata;
    private final References references = new References(this::release);
    private final AtomicBoolean closed = new AtomicBoolean();

    RocksView(Database database) {
        database.references.acquire("the storage");
        this.database = database;
        this.metadata = database.metadata();
        this.backlog = database.freeze();
        this.snapshot = database.db().getSnapshot();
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
        references.acquire("the view");
        var to = KeyRange.withPrefix(prefix).to();
        // A scan must not evict rows from the block cache that reads need.
        try (var end = new Slice(to == null ? Rows.endOfKeys() : Rows.key(to));
                var reading = new ReadOptions().setSnapshot(snapshot).setFillCache(false)
                        .setIterateUpperBound(end);
                var rows = database.db().newIterator(reading)) {
            rows.seek(Rows.key(from));
            var seen = Database.merged(backlog, generation -> generation.rowsFrom(from),
                    new Cursor<Bytes, Versioned>(rows, Rows::key, values(rows, reading)));
            while (seen.next() && seen.key().startsWith(prefix)) {
                if (closed.get()) throw new IllegalStateException("the view is closed");
                if (!visitor.visit(seen.key(), seen.value())) return View.after(seen.key());
            }
            return null;
        } finally {
            references.release();
        }
    }

    @Override
    public void scanBack(KeyRange range, Visitor visitor) {
        references.acquire("the view");
        var to = range.to();
        try (var first = new Slice(Rows.key(range.from()));
                var end = new Slice(to == null ? Rows.endOfKeys() : Rows.key(to));
                var reading = new ReadOptions().setSnapshot(snapshot).setFillCache(false)
                        .setIterateLowerBound(first).setIterateUpperBound(end);
                var rows = database.db().newIterator(reading)) {
            rows.seekToLast();
            var seen = Database.merged(backlog, generation -> generation.rowsBefore(to),
                    new Cursor<Bytes, Versioned>(rows, Rows::key, values(rows, reading), true));
            while (seen.next() && range.contains(seen.key())) {
                if (closed.get()) throw new IllegalStateException("the view is closed");
                if (!visitor.visit(seen.key(), seen.value())) return;
            }
        } finally {
            references.release();
        }
    }

    @Override
    public @Nullable Versioned get(Bytes key) {
        references.acquire("the view");
        try (var reading = new ReadOptions().setSnapshot(snapshot)) {
            for (var generation : backlog)
                if (generation.determines(key)) return generation.get(key);
            var row = database.db().get(reading, Rows.key(key));
            return row == null ? null : LongRows.read(database.db(), reading, () -> key, row);
        } catch (RocksDBException failed) {
            throw RocksFailures.translate("cannot read from the tables", failed);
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
        return row -> LongRows.read(database.db(), reading, key, row);
    }

    private void release() {
        database.db().releaseSnapshot(snapshot);
        snapshot.close();
        database.references.release();
    }
}
