package org.bellwether.machine.keyspace;

import java.util.LinkedHashMap;
import java.util.Map;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.machine.rows.Location;
import org.bellwether.machine.rows.RowKeys;
import org.bellwether.storage.View;
import org.jspecify.annotations.Nullable;

/// The rows in which a leader tells later leaders which keys are queues. The state machine does not
/// read their contents. A row names its database by number, as workers do, so `SWAPDB` leaves it.
public final class KnownQueueRows {
    private KnownQueueRows() {}

    /// @param content empty to delete the row
    public static void put(ChangedKeyspace keyspace, Location key, Bytes content) {
        keyspace.rows().put(RowKeys.ofKnownQueue(key),
                content.isEmpty() ? null : ChangedRows.ownRow(content, Versioned.NEVER));
    }

    /// Returns the content of a queue's row; null if it has none. It may block.
    public static @Nullable Bytes find(View view, Location key) {
        var row = view.get(RowKeys.ofKnownQueue(key));
        return row == null ? null : row.value();
    }

    /// Returns the contents of all rows. It may block.
    public static Map<Location, Bytes> all(View view) {
        var contents = new LinkedHashMap<Location, Bytes>();
        view.scanPrefix(RowKeys.KNOWN_QUEUES, RowKeys.KNOWN_QUEUES, (rowKey, row) -> {
            contents.put(RowKeys.knownQueueOf(rowKey), row.value());
            return true;
        });
        return contents;
    }
}
