package org.bellwether.storage;

import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.jspecify.annotations.Nullable;

/// A second table in memory, which replaces the current one on [MemoryStorage#install].
final class MemoryRestore implements Restore {
    private final MemoryStorage owner;
    private @Nullable MemoryRows rows;
    private int count;
    private final Expiries expiries = new Expiries();
    private @Nullable Bytes last;
    private boolean finished;
    private CommitMetadata metadata = CommitMetadata.NONE;
    private Bytes origin = Bytes.EMPTY;

    MemoryRestore(MemoryStorage owner) {
        this.owner = owner;
        this.rows = owner.newRows();
    }

    @Override
    public void put(Bytes key, Versioned value) {
        if (rows == null || finished) throw new IllegalStateException("the restore has ended");
        if (last != null && key.compareTo(last) <= 0) {
            throw new IllegalArgumentException(
                    "key '" + key + "' does not come after '" + last + "'");
        }
        last = key;
        expiries.update(key, null, value);
        rows.put(key, value);
        if (MemoryStorage.isCheckDue(++count, value.value().length()))
            owner.setRestoredBytes(MemoryStorage.bytes(rows, expiries));
    }

    @Override
    public void finish(CommitMetadata metadata, Bytes origin) {
        if (rows == null || finished) throw new IllegalStateException("the restore has ended");
        this.metadata = metadata;
        this.origin = origin;
        finished = true;
    }

    CommitMetadata metadata() {
        return metadata;
    }

    Expiries expiries() {
        return expiries;
    }

    Bytes origin() {
        return origin;
    }

    /// Returns the rows for the installation; can be called once.
    MemoryRows take(MemoryStorage by) {
        if (by != owner) throw new IllegalStateException("this restore belongs to another storage");
        var taken = rows;
        if (taken == null || !finished) {
            throw new IllegalStateException("this restore is not finished, or has ended");
        }
        close();
        return taken;
    }

    @Override
    public void close() {
        rows = null;
        owner.setRestoredBytes(0);
    }
}
