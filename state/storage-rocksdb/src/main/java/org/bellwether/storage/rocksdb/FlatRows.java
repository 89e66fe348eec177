package org.bellwether.storage.rocksdb;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.storage.RowIndex;
import org.bellwether.storage.RowOrder;
import org.bellwether.storage.RowStorage.Change;
import org.jspecify.annotations.Nullable;

/// The newest row of each key in a [CommitBuffer], including deleted ones, and their order.
///
/// A row that came and went within the buffer, as most rows of a job queue do, hides no older row.
/// The order leaves it out, so RocksDB gets no tombstone for it. Lookups still find it as deleted,
/// which spares them a read from RocksDB.
///
/// *Threads.* One thread at a time; any number of threads once no more rows are added.
final class FlatRows {
    /// A longer record gets an array of its own, to leave little unused space.
    private static final int PACKED_BYTES_MAX = RowRecords.CHUNK_BYTES_MAX / 4;

    private final RowRecords records = new RowRecords();
    private final RowIndex places = new RowIndex(records);
    /// The places of the rows whose keys were absent before this buffer.
    private final BitSet newRows = new BitSet(0);
    private int filling = -1;
    private long recordBytes;
    private volatile @Nullable RowOrder order;

    /// @param value     null for a deleted row
    /// @param wasAbsent whether the tables lacked the key before this change
    void put(Bytes key, @Nullable Versioned value, boolean wasAbsent) {
        int slot = places.find(key);
        if (slot >= 0 && value != null && records.overwrite(places.place(slot), value)) return;
        int size = RowRecords.size(key, value);
        int place = records.append(chunkFor(size), key, value);
        recordBytes += size;
        if (slot < 0 ? wasAbsent : newRows.get(places.place(slot))) newRows.set(place);
        if (slot < 0) {
            places.add(key, place);
        } else {
            records.release(places.place(slot));
            places.move(slot, place);
        }
    }

    private int chunkFor(int size) {
        if (size > PACKED_BYTES_MAX) return records.addChunk(size);
        if (filling < 0 || records.freeBytes(filling) < size)
            filling = records.addChunk(RowRecords.CHUNK_BYTES_MAX);
        return filling;
    }

    /// Estimates the heap that all rows take, including the records of replaced ones.
    long bytes() {
        return recordBytes + records.sharedBytes() + (long) RowIndex.ROW_BYTES * places.size()
                + newRows.size() / Byte.SIZE;
    }

    /// [RowIndex#warmAhead]
    void warmAhead(List<Change> changes, int next) {
        places.warmAhead(changes, next);
    }

    int size() {
        return places.size();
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
            // Records that are read in the order of their places cause few cache misses.
            Arrays.sort(rows);
            known = new RowOrder(records, withoutShortLived(rows));
            order = known;
        }
        return known;
    }

    private long[] withoutShortLived(long[] rows) {
        int kept = 0;
        for (long row : rows) {
            int place = (int) row;
            if (!newRows.get(place) || !records.isRemoval(place)) rows[kept++] = place;
        }
        return kept == rows.length ? rows : Arrays.copyOf(rows, kept);
    }

    Bytes key(int place) {
        return records.key(place);
    }

    /// Returns null if the row was deleted.
    @Nullable
    Versioned value(int place) {
        return records.value(place);
    }

    /// @param splits whether one of the [LargeRows] leaves only its head
    void copy(int place, Batch to, boolean splits) {
        var row = records.isShared(place) ? records.value(place) : null;
        if (row == null) {
            records.copy(place, to);
        } else if (splits && LargeRows.isLarge(row)) {
            to.put(Rows.key(records.key(place)), LargeRows.head(row));
        } else {
            to.putRow(records.key(place), row);
        }
    }
}
