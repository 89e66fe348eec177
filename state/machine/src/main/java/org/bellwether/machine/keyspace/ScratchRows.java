package org.bellwether.machine.keyspace;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.storage.RowStorage;
import org.bellwether.storage.Storage;
import org.bellwether.storage.TableChecksum;
import org.jspecify.annotations.Nullable;

/// Edits tables that no node uses, row by row and in bounded memory. It keeps their checksum right.
public final class ScratchRows {
    private static final long PENDING_BYTES_MAX = 4 << 20;
    private static final int ROW_OBJECT_BYTES = 128;

    private final Storage storage;
    private final Map<Bytes, @Nullable Versioned> pending = new LinkedHashMap<>();
    private long pendingBytes;

    public ScratchRows(Storage storage) {
        this.storage = storage;
    }

    /// Returns the tables, with all changes so far.
    public Storage tables() {
        commit();
        return storage;
    }

    @Nullable
    Versioned get(Bytes key) {
        return pending.containsKey(key) ? pending.get(key) : storage.get(key);
    }

    /// @param row null to delete it
    void put(Bytes key, @Nullable Versioned row) {
        pending.put(key, row);
        pendingBytes += ROW_OBJECT_BYTES + key.length() + (row == null ? 0L : row.value().length());
        if (pendingBytes > PENDING_BYTES_MAX) commit();
    }

    void putOwn(Bytes key, Bytes value) {
        put(key, ChangedRows.ownRow(value, Versioned.NEVER));
    }

    /// Visits the rows as they are now. The visitor may change any row.
    void forEach(Bytes prefix, BiConsumer<Bytes, Versioned> visitor) {
        try (var view = tables().view()) {
            view.scanPrefix(prefix, prefix, (key, row) -> {
                visitor.accept(key, row);
                return true;
            });
        }
    }

    void deleteAll(Bytes prefix) {
        forEach(prefix, (key, _) -> put(key, null));
    }

    private void commit() {
        if (pending.isEmpty()) return;
        var metadata = storage.metadata();
        var sum = new TableChecksum.Sum(metadata.checksum());
        var changes = new ArrayList<RowStorage.Change>();
        pending.forEach((key, row) -> {
            var before = storage.get(key);
            if (before != null) sum.remove(key, before);
            if (row != null) sum.add(key, row);
            if (before == null && row == null) return;
            // A large row that is deleted must not stay in memory until the commit.
            changes.add(before == null
                    ? new RowStorage.Change(key, null, row)
                    : new RowStorage.Change(key,
                            new Versioned(Bytes.EMPTY, before.created(), before.modified(),
                                    before.version(), before.expires()),
                            row, before.value().length()));
        });
        pending.clear();
        pendingBytes = 0;
        awaitRoom();
        storage.commit(changes, metadata.withChecksum(sum.checksum())
                .withAppliedIndex(metadata.appliedIndex() + 1));
    }

    /// Blocks until the tables can take another commit.
    public void awaitRoom() {
        if (!storage.isCongested()) return;
        try (var now = storage.view()) {
            storage.flush(now);
        }
    }
}
