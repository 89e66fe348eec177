package org.bellwether.storage.rocksdb;

import java.util.BitSet;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.storage.RowIndex;
import org.jspecify.annotations.Nullable;

/// A cache for short rows, stored as [RowRecords] in a ring of arrays, so that changes create no garbage. When an
/// array is reused, rows that were used in the meantime stay, up to half of its size, and the others are evicted.
/// This approximates LRU.
///
/// An array whose rows are mostly outdated is reused first, and keeps all its other rows. So the cache grows with the
/// data, and not with the number of writes.
final class FlatCache {
    private final int chunkBytes;
    private int chunksMax;
    /// Limit for the rows in one chunk.
    private final int rowsMax;
    private final RowRecords records = new RowRecords();
    /// A mark means that the row was used since it was added or last kept.
    private final RowIndex rows = new RowIndex(records);
    /// For each chunk, the size of the rows that are not outdated.
    private final int[] liveBytes;
    /// The chunks that have few such rows.
    private final BitSet sparse = new BitSet();
    private int filling = -1;
    /// The chunk from which rows were evicted last.
    private int evicted = -1;
    private int rowsInFilling;

    FlatCache(long bytesMax) {
        this.chunkBytes = (int) Math.min(RowRecords.CHUNK_BYTES_MAX, bytesMax / 8);
        this.chunksMax = chunkBytes == 0
                ? 0
                : (int) Math.min(RowRecords.CHUNKS_MAX, bytesMax / 5 * 4 / chunkBytes);
        this.rowsMax = chunksMax == 0 ? 0 : (int) (bytesMax / 5 / RowIndex.ROW_BYTES / chunksMax);
        this.liveBytes = new int[chunksMax];
    }

    /// Evicts the last arrays until the cache fits, or lets it grow again to its first size.
    void limitTo(long bytesMax) {
        if (liveBytes.length == 0) return;
        chunksMax = Math.clamp(bytesMax / 5 * 4 / chunkBytes, 1, liveBytes.length);
        while (records.chunks() > chunksMax)
            removeLastChunk();
    }

    private void removeLastChunk() {
        int chunk = records.chunks() - 1;
        for (int at = 0; at < records.filledBytes(chunk);) {
            int place = RowRecords.place(chunk, at);
            int slot = rows.at(place);
            if (slot >= 0) rows.remove(slot);
            at += records.length(place);
        }
        records.removeLastChunk();
        liveBytes[chunk] = 0;
        sparse.clear(chunk);
        if (filling == chunk) filling = -1;
    }

    boolean accepts(Bytes key, Versioned row) {
        return RowRecords.bytesMax(key, row) <= chunkBytes / 4;
    }

    @Nullable
    Versioned get(Bytes key) {
        int slot = rows.find(key);
        if (slot < 0) return null;
        rows.mark(slot);
        return records.value(rows.place(slot));
    }

    /// [RowIndex#warm]
    void warm(List<Bytes> keys) {
        rows.warm(keys);
    }

    void put(Bytes key, Versioned row) {
        int slot = rows.find(key);
        if (slot >= 0 && records.overwrite(rows.place(slot), row)) {
            rows.mark(slot);
            return;
        }
        int bytes = RowRecords.bytesMax(key, row);
        while (filling < 0 || rowsInFilling >= rowsMax || records.freeBytes(filling) < bytes)
            nextChunk();
        int place = records.append(filling, key, row);
        liveBytes[filling] += records.length(place);
        // The row may have been moved or evicted in the meantime.
        slot = rows.find(key);
        if (slot < 0) {
            rows.add(key, place);
        } else {
            outdate(rows.place(slot));
            rows.move(slot, place);
        }
        rowsInFilling++;
    }

    void remove(Bytes key) {
        int slot = rows.find(key);
        if (slot < 0) return;
        outdate(rows.place(slot));
        rows.remove(slot);
    }

    private void outdate(int place) {
        int chunk = RowRecords.chunkOf(place);
        liveBytes[chunk] -= records.length(place);
        if (liveBytes[chunk] <= records.filledBytes(chunk) / 3) sparse.set(chunk);
    }

    private void nextChunk() {
        rowsInFilling = 0;
        int reused = sparse.nextSetBit(0);
        if (reused >= 0) {
            filling = reused;
            compact(true);
        } else if (records.chunks() < chunksMax) {
            filling = records.addChunk(chunkBytes);
        } else {
            evicted = (evicted + 1) % chunksMax;
            filling = evicted;
            compact(false);
        }
    }

    /// @param keepsUnused whether rows without a mark stay too
    private void compact(boolean keepsUnused) {
        int kept = 0;
        int end = records.filledBytes(filling);
        for (int at = 0, next; at < end; at = next) {
            int place = RowRecords.place(filling, at);
            int length = records.length(place);
            next = at + length;
            int slot = rows.at(place);
            if (slot < 0) continue;
            boolean isUsed = rows.isMarked(slot);
            if (keepsUnused || isUsed && kept + length <= chunkBytes / 2
                    && rowsInFilling < rowsMax / 2) {
                rows.move(slot, records.move(place, kept));
                if (keepsUnused && isUsed) rows.mark(slot);
                kept += length;
                rowsInFilling++;
            } else {
                rows.remove(slot);
            }
        }
        records.setFilledBytes(filling, kept);
        liveBytes[filling] = kept;
        sparse.clear(filling);
    }

    /// Estimates the memory that this cache uses.
    long bytes() {
        return (long) records.chunks() * chunkBytes + (long) rows.size() * RowIndex.ROW_BYTES;
    }
}
