package org.bellwether.machine.keyspace;

import org.bellwether.api.Bytes;
import org.jspecify.annotations.Nullable;

/// The outcomes that the cluster remembers for [Once], each in a row that expires.
public final class OutcomeRows {
    private OutcomeRows() {}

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
