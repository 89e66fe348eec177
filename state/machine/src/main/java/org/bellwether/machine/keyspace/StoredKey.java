package org.bellwether.machine.keyspace;

import org.bellwether.api.Bytes;
import org.bellwether.api.KeyStatistics.KeySize;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.machine.keyspace.ChangedKeyspace.Location;
import org.bellwether.storage.Stamp;

/// A key as a [KeyWalk] has found it, without its value.
///
/// @param deadline see [Stamp]
public record StoredKey(KeySize size, Revision modified, long deadline, boolean isLeased) {
    static StoredKey of(int database, Bytes key, Versioned row, boolean isLeased) {
        var type = ValueType.STRING;
        long bytes = row.value().length();
        if (CollectionRow.isIn(row)) {
            var collection = CollectionRow.decode(row.value());
            type = collection.type();
            bytes = collection.describe(row).bytes();
        }
        return new StoredKey(new KeySize(database, key, type.redisName(),
                RowTotals.ROW_BYTES + key.length() + bytes), row.modified(), row.expires(),
                isLeased);
    }

    public Location location() {
        return new Location(size.database(), size.key());
    }
}
