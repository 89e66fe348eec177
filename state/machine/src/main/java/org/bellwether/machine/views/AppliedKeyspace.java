package org.bellwether.machine.views;

import java.util.List;
import java.util.function.LongSupplier;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.machine.keyspace.Catalog;
import org.bellwether.machine.keyspace.Keyspace;
import org.bellwether.machine.rows.CollectionRow;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.RowReader;
import org.bellwether.storage.RowStorage;
import org.bellwether.storage.Stamp;
import org.jspecify.annotations.Nullable;

/// The keys as the last applied entry has left them.
public final class AppliedKeyspace implements Keyspace {
    private final RowStorage storage;
    private final CardinalityCache cardinalities = new CardinalityCache();
    private long lookedUpBytes;
    private long earliestEndMillis = Long.MAX_VALUE;
    private Catalog catalog = Catalog.read(1, _ -> null);
    /// The state that the catalog belongs to. A snapshot can replace the tables at any time.
    private @Nullable CommitMetadata catalogAt;

    public AppliedKeyspace(RowStorage storage) {
        this.storage = storage;
    }

    @Override
    public @Nullable Versioned row(Bytes rowKey) {
        var row = storage.get(rowKey);
        if (row == null) return null;
        lookedUpBytes += row.value().length();
        if (row.expires() != Versioned.NEVER) deadlineSeen(row.expires());
        return row;
    }

    /// Returns the tables for a reader whose lookups count like those of [#row].
    public RowReader rows() {
        return new RowReader() {
            @Override
            public @Nullable Versioned get(Bytes key) {
                return row(key);
            }

            @Override
            public List<Bytes> expiredKeys(long deadline, int keysMax) {
                return storage.expiredKeys(deadline, keysMax);
            }

            @Override
            public CommitMetadata metadata() {
                return storage.metadata();
            }
        };
    }

    @Override
    public long cardinality(int database, Bytes key, LongSupplier estimate) {
        var row = stored(database, key);
        return row == null || CollectionRow.isIn(row)
                ? estimate.getAsLong()
                : cardinalities.get(key, row.value(), estimate);
    }

    @Override
    public void deadlineSeen(long deadline) {
        var now = now();
        long leftMillis = now.expiryOf(deadline) - now.clockMillis();
        if (leftMillis > 0 && !now.holdsExpiry()
                && leftMillis < earliestEndMillis - now.elapsedMillis())
            earliestEndMillis = now.elapsedMillis() + leftMillis;
    }

    /// Returns when the first of the keys and hash fields expires that were found since the last call, as
    /// [Stamp#elapsedMillis]; [Long#MAX_VALUE] if none does.
    public long takeEarliestEnd() {
        long earliest = earliestEndMillis;
        earliestEndMillis = Long.MAX_VALUE;
        return earliest;
    }

    /// Returns the size of all values that were looked up so far.
    public long lookedUpBytes() {
        return lookedUpBytes;
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public Catalog catalog() {
        var metadata = storage.metadata();
        if (metadata != catalogAt) committed(Catalog.read(metadata.version(), storage::get));
        return catalog;
    }

    /// Saves the lookup of the catalog after a commit that kept the version of the rules.
    public void committed(Catalog now) {
        catalog = now;
        catalogAt = storage.metadata();
    }

    @Override
    public int rulesVersion() {
        return storage.metadata().version();
    }

    @Override
    public Stamp now() {
        return catalog().expiryClocks(storage.metadata().stamp());
    }

    @Override
    public Revision revision() {
        return storage.revision();
    }

    @Override
    public long size(int database) {
        var current = catalog();
        long size = current.keys(database, storage.metadata().keys());
        for (var rowKey : storage.expiredKeys(now(), Limits.DUE_KEYS_MAX))
            if (current.databaseOf(rowKey) == database) size--;
        return size;
    }
}
