package org.bellwether.machine.keyspace;

import org.bellwether.api.Bytes;
import org.bellwether.machine.rows.RowKeys;
import org.jspecify.annotations.Nullable;

/// The outcomes that the cluster remembers for [Once], each in a row that expires.
public final class OutcomeRows {
    private static final long OVERDUE_MILLIS = 60_000;

    private OutcomeRows() {}

    /// Returns the ID of an outcome whose deadline has long passed; null for any other row. Rows are
    /// removed when they are due, so the clock has skipped that time, and a new leader may have read
    /// it from a wrong wall clock.
    public static @Nullable Bytes idIfOverdue(Keyspace keyspace, Bytes rowKey) {
        var id = RowKeys.idOfOutcome(rowKey);
        var row = id == null ? null : keyspace.row(rowKey);
        return row != null && row.expires() + OVERDUE_MILLIS < keyspace.now().elapsedMillis()
                ? id
                : null;
    }

    /// Returns what was stored for an ID; null if its row is gone.
    public static @Nullable Bytes find(Keyspace keyspace, Bytes id) {
        var row = keyspace.row(RowKeys.ofOutcome(id));
        return row == null ? null : row.value();
    }

    public static void add(ChangedKeyspace keyspace, Bytes id, Bytes content, long deadline) {
        keyspace.rows().put(RowKeys.ofOutcome(id), ChangedRows.ownRow(content, deadline));
        var catalog = keyspace.rows().editCatalog();
        catalog.side = catalog.side.withOutcomeUntil(deadline);
    }
}
