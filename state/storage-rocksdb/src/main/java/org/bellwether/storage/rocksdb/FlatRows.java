package org.bellwether.storage.rocksdb;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.memory.HeapSizes;
import org.bellwether.storage.RowIndex;
import org.bellwether.storage.RowOrder;
import org.jspecify.annotations.Nullable;

/// The newest row of each key in a [CommitBuffer], including deleted ones, and their order.
///
/// A long row is kept as the object that it is, and its record only holds the key. So the event
/// loop copies little of a large commit, and the heap holds it once.
///
/// *Threads.* One thread at a time; any number of threads once no more rows are added.
final class FlatRows {
    /// Longer rows get an array of their own, to leave little unused space.
    private static final int SHARING_BYTES_MAX = RowRecords.CHUNK_BYTES_MAX / 4;
    /// Once a commit has added this much, values of more than [#COPIED_BYTES_MAX] count as long, too.
    private static final long LARGE_BYTES = 8 << 20;
    private static final int COPIED_BYTES_MAX = 1024;
    /// Blocks of collections grow and shrink between these sizes, in a few steps. So the next one often fits into
    /// the place that one has left.
    private static final int REUSED_BYTES_MIN = 256;
    private static final int REUSED_BYTES_MAX = 2 * 1024;
    /// The objects of a long row, and its entry in the map.
    private static final int KEPT_ROW_BYTES = 200;

    /// The long rows, by the places of their records.
    private final Map<Integer, Versioned> keptRows = new HashMap<>();
    /// The places of outdated records, by their size.
    private final Map<Integer, Deque<Integer>> vacant = new HashMap<>();
    private final RowRecords records = new RowRecords();
    private final RowIndex places = new RowIndex(records);
    private int shared = -1;
    private long bytes;
    private long bytesBeforeCommit;
    private volatile @Nullable RowOrder order;

    void beginCommit() {
        bytesBeforeCommit = bytes;
    }

    /// @param value null for a deleted row
    void put(Bytes key, @Nullable Versioned value) {
        int slot = places.find(key);
        boolean isKept = value != null && isLong(value);
        var recorded = isKept ? null : value;
        if (slot >= 0) {
            int before = places.place(slot);
            var keptBefore = keptRows.isEmpty() ? null : keptRows.remove(before);
            if (keptBefore != null) bytes -= heapBytes(keptBefore);
            if (recorded != null && records.overwrite(before, recorded)) return;
        }
        int place = record(key, recorded);
        if (value != null && isKept) {
            keptRows.put(place, value);
            bytes += heapBytes(value);
        }
        if (slot < 0) {
            places.add(key, place);
            bytes += RowIndex.ROW_BYTES;
        } else {
            vacate(places.place(slot));
            places.move(slot, place);
        }
    }

    /// @return the place of the new record
    private int record(Bytes key, @Nullable Versioned value) {
        int length = RowRecords.bytes(key, value);
        var reused = length < REUSED_BYTES_MIN ? null : vacant.get(length);
        if (reused != null && !reused.isEmpty()) {
            int place = reused.pop();
            records.replace(place, key, value);
            return place;
        }
        bytes += length;
        return records.append(
                length > SHARING_BYTES_MAX ? records.addChunk(length) : sharedWith(length), key,
                value);
    }

    private void vacate(int place) {
        int length = records.length(place);
        if (length >= REUSED_BYTES_MIN && length <= REUSED_BYTES_MAX)
            vacant.computeIfAbsent(length, _ -> new ArrayDeque<>(2)).push(place);
    }

    private boolean isLong(Versioned row) {
        return row.value()
                .length() > (bytes - bytesBeforeCommit < LARGE_BYTES
                        ? SHARING_BYTES_MAX
                        : COPIED_BYTES_MAX);
    }

    private static long heapBytes(Versioned kept) {
        return KEPT_ROW_BYTES + HeapSizes.ofArray(kept.value().length());
    }

    private int sharedWith(int bytesMax) {
        if (shared < 0 || records.freeBytes(shared) < bytesMax)
            shared = records.addChunk(RowRecords.CHUNK_BYTES_MAX);
        return shared;
    }

    /// Estimates the heap that all rows take, including replaced ones whose place was not used again.
    long bytes() {
        return bytes;
    }

    /// [RowIndex#warm]
    void warm(List<Bytes> keys) {
        places.warm(keys);
    }

    boolean contains(Bytes key) {
        return places.find(key) >= 0;
    }

    /// Returns null if the row was deleted or is unknown.
    @Nullable
    Versioned get(Bytes key) {
        int slot = places.find(key);
        return slot < 0 ? null : value(places.place(slot));
    }

    RowOrder order() {
        var known = order;
        if (known == null) {
            var rows = new long[places.size()];
            places.copyTo(rows);
            known = new RowOrder(records, rows);
            order = known;
        }
        return known;
    }

    Bytes key(int place) {
        return records.key(place);
    }

    /// Returns null if the row was deleted.
    @Nullable
    Versioned value(int place) {
        var copied = records.value(place);
        return copied != null || keptRows.isEmpty() ? copied : keptRows.get(place);
    }

    /// @param splits whether one of the [LongRows] leaves only its head
    void copy(int place, Batch to, boolean splits) {
        var row = keptRows.get(place);
        if (row == null) {
            records.copy(place, to);
        } else if (splits && LongRows.isLong(row)) {
            to.put(Rows.key(records.key(place)), LongRows.head(row));
        } else {
            to.putRow(records.key(place), row);
        }
    }
}
