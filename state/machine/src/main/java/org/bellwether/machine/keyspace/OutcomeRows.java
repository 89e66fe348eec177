package org.bellwether.machine.keyspace;

import org.bellwether.api.Bytes;
import org.bellwether.machine.rows.RowKeys;
import org.jspecify.annotations.Nullable;

/// The outcomes that the cluster remembers for [Once], each in a row that expires.
public final class OutcomeRows {
    private static final long OVERDUE_MILLIS = 60_000;

    private OutcomeRows() {}

    /// Returns the ID of the outcome in this row if its deadline passed over a minute ago; otherwise
    /// null.
    ///
    /// The leader removes rows when they are due, so such an outcome shows that the cluster's clock
    /// has jumped, as it does after a downtime. If a wrong wall clock caused the jump, little real
    /// time has passed, and the client may still repeat its write.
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

    /// The catalog notes the latest deadline, so that a flush knows whether it must spare such rows.
    public static void add(ChangedKeyspace keyspace, Bytes id, Bytes content, long deadline) {
        keyspace.rows().put(RowKeys.ofOutcome(id), ChangedRows.ownRow(content, deadline));
        var catalog = keyspace.rows().editCatalog();
        catalog.coordination = catalog.coordination.withOutcomeUntil(deadline);
    }
}
