package org.bellwether.storage.rocksdb;

import org.bellwether.storage.RowStorage.Change;
import java.util.Arrays;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.jspecify.annotations.Nullable;

/// The rows of middle size that were used last, as objects. Most of them are blocks of collections,
/// which each command would otherwise copy out of the [FlatCache]. It also remembers keys that are
/// absent. Each key has one slot, which the next key with that slot takes over.
///
/// It is small, because each garbage collection copies the rows that are new here.
final class RecentRows {
    /// A shorter row is copied as fast as it is found here.
    private static final int ROW_BYTES_MIN = 192;
    private static final int ROW_BYTES_MAX = 4 * 1024;
    private static final int SLOTS_MAX = 2 * 1024;

    private final @Nullable Recent[] slots;

    /// @param row null if the key is absent
    record Recent(Bytes key, @Nullable Versioned row) {}

    RecentRows(long bytesMax) {
        this.slots = new Recent[Integer
                .highestOneBit((int) Math.min(SLOTS_MAX, bytesMax / ROW_BYTES_MAX))];
    }

    /// Returns null if the key is unknown.
    @Nullable
    Recent get(Bytes key) {
        var recent = slots.length == 0 ? null : slots[slotOf(key)];
        return recent != null && recent.key.hashCode() == key.hashCode() && recent.key.equals(key)
                ? recent
                : null;
    }

    /// Takes the newest value of a key, or forgets the key.
    void put(Bytes key, @Nullable Versioned row) {
        if (slots.length == 0) return;
        int valueBytes = row == null ? ROW_BYTES_MIN : row.value().length();
        if (valueBytes >= ROW_BYTES_MIN && key.length() + valueBytes <= ROW_BYTES_MAX) {
            slots[slotOf(key)] = new Recent(key, row);
        } else if (get(key) != null) {
            slots[slotOf(key)] = null;
        }
    }

    void changed(List<Change> changes) {
        if (changes.size() > 8 * SLOTS_MAX) {
            clear();
            return;
        }
        for (var change : changes)
            put(change.key(), change.value());
    }

    void clear() {
        Arrays.fill(slots, null);
    }

    private int slotOf(Bytes key) {
        return key.hashCode() & slots.length - 1;
    }
}
