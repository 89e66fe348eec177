package org.bellwether.machine.keyspace;

import java.util.HashSet;
import java.util.Set;
import org.bellwether.api.Bytes;
import org.bellwether.machine.rows.RowKeys;
import org.jspecify.annotations.Nullable;

/// The keys of the rows that entries have written or deleted since some moment. If they become too
/// many, or the tables are replaced, any row may have changed.
public final class WrittenRows {
    /// The memory of a key in the set, beside its bytes.
    private static final int KEY_BYTES = 80;

    private final long bytesMax;
    private @Nullable Set<Bytes> rowKeys = new HashSet<>();
    private long bytes;
    private boolean wereAllDeleted;

    public WrittenRows(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    public void add(RowChanges entry) {
        if (entry.deletesAll()) {
            wereAllDeleted = true;
            rowKeys = new HashSet<>();
            bytes = 0;
        }
        if ((long) KEY_BYTES * entry.changes().size() > bytesMax) forget();
        for (var change : entry.changes()) {
            if (rowKeys == null) return;
            if (rowKeys.add(change.key())) bytes += KEY_BYTES + change.key().length();
            if (bytes > bytesMax) forget();
        }
    }

    public void forget() {
        rowKeys = null;
    }

    /// Returns null if any row may have changed.
    public @Nullable Set<Bytes> rowKeys() {
        return rowKeys;
    }

    /// Whether an entry has deleted all rows. [#rowKeys] then begins with that entry.
    public boolean wereAllDeleted() {
        return wereAllDeleted;
    }

    public boolean isEmpty() {
        return rowKeys != null && rowKeys.isEmpty() && !wereAllDeleted;
    }

    public boolean mayHaveBlock(long id) {
        return rowKeys == null || rowKeys.contains(RowKeys.ofBlock(id));
    }
}
