package org.bellwether.storage.rocksdb;

import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.storage.PreparedChanges;
import org.bellwether.storage.RowIndex;
import org.bellwether.storage.RowStorage.Change;
import org.jspecify.annotations.Nullable;

/// A cache for the newest version of rows that were read or written recently. Most of the time for a read from
/// RocksDB is spent in the native call, not on the disk. Scans use views and evict nothing.
///
/// The rows are [RowRecords] in a queue of chunks. A full cache evicts its oldest chunk, but moves
/// the rows that were used in the meantime to the newest one. This approximates LRU.
/// A chunk whose rows are mostly outdated is emptied first, and loses no row. So the
/// cache grows with the data, and not with the number of writes.
///
/// *Threads.* The event loop, which alone knows the order of reads and commits.
final class RowCache {
    /// A larger commit empties the cache. Its rows would take long to copy, and evict most others.
    private static final int CHANGES_MAX = 100_000;
    /// A full cache has at least so many chunks, so that one eviction takes a small part of it.
    private static final int CHUNKS_MIN = 32;
    private static final long MOVED_BYTES_MAX = 1 << 20;
    /// Evicting so many chunks takes some milliseconds.
    private static final int SHRINK_STEP_CHUNKS = 48;
    /// A longer row is cached only in free memory, because it would evict too many short ones in one turn.
    private static final int EVICTING_BYTES_MAX = 1 << 20;
    /// If the node lacks more than this fraction of the cache, it cannot wait for such steps.
    private static final int DEFICIT_SHARE = 12;
    private static final long DEFICIT_BYTES_MIN = 16 << 20;
    /// The CPU's caches still have the rows that a commit of this size has read.
    private static final int WARM_CHANGES_MAX = 64;

    private final long ceilingBytes;
    private final int chunkBytes;
    private long bytesMax;
    private RowRecords records = new RowRecords();
    /// A mark means that the row was used since it was added or last moved.
    private RowIndex rows = new RowIndex(records);
    /// Oldest first.
    private final SequencedSet<Integer> chunks = new LinkedHashSet<>();
    /// For each chunk, the size of the records that are not outdated.
    private int[] liveBytes = new int[CHUNKS_MIN];
    /// The chunks that have few such records.
    private final BitSet sparse = new BitSet();
    private int filling = -1;
    private long fillingWeight;
    /// The weight of the spared rows that evictions have not made up for yet.
    private long movedBytes;
    private boolean isComplete;

    RowCache(long bytesMax) {
        this.ceilingBytes = Math.min(bytesMax,
                (RowRecords.CHUNKS_MAX - CHUNKS_MIN) * (long) RowRecords.CHUNK_BYTES_MAX);
        this.bytesMax = ceilingBytes;
        this.chunkBytes = (int) Math.min(RowRecords.CHUNK_BYTES_MAX, bytesMax / CHUNKS_MIN);
    }

    @Nullable
    Versioned get(Bytes key) {
        int slot = rows.find(key);
        if (slot < 0) return null;
        if (!rows.isMarked(slot)) rows.mark(slot);
        return records.warmValue(rows.place(slot));
    }

    /// Whether the cache has every row of the tables, so that a key that it lacks is absent.
    boolean isComplete() {
        return isComplete;
    }

    /// [RowIndex#warm]
    void warm(List<Bytes> keys) {
        rows.warm(keys);
    }

    void put(Bytes key, Versioned row) {
        int slot = rows.find(key);
        int size = RowRecords.size(key, row);
        long longest = Math.max(Math.min(EVICTING_BYTES_MAX, bytesMax / 2), bytesMax - bytes());
        if (size > chunkBytes || SharedRows.bytesOf(row) > longest) {
            remove(slot);
            isComplete = false;
            return;
        }
        if (slot >= 0 && records.overwrite(rows.place(slot), row) && bytes() <= bytesMax) {
            rows.mark(slot);
            return;
        }
        remove(slot);
        if (!hasRoom(size)) emptySparseChunk();
        evictFor((long) chunkBytes + SharedRows.bytesOf(row));
        rows.add(key, counted(records.append(chunkFor(size), key, row)));
        // The index may have grown.
        evictFor(0);
    }

    private boolean hasRoom(int size) {
        return filling >= 0 && records.freeBytes(filling) >= size
                && fillingWeight < 2 * ceilingBytes / CHUNKS_MIN;
    }

    private int chunkFor(int size) {
        if (hasRoom(size)) return filling;
        if (filling >= 0) noteIfSparse(filling);
        filling = records.addChunk(chunkBytes);
        fillingWeight = 0;
        chunks.add(filling);
        if (filling == liveBytes.length) liveBytes = Arrays.copyOf(liveBytes, 2 * filling);
        return filling;
    }

    /// Counts a new record in the chunk that is being filled.
    private int counted(int place) {
        liveBytes[filling] += records.size(place);
        fillingWeight += records.weight(place);
        return place;
    }

    /// @param slot negative for none
    private void remove(int slot) {
        if (slot < 0) return;
        int place = rows.place(slot);
        int chunk = RowRecords.chunkOf(place);
        liveBytes[chunk] -= records.size(place);
        if (chunk != filling) noteIfSparse(chunk);
        records.release(place);
        rows.remove(slot);
    }

    private void noteIfSparse(int chunk) {
        if (liveBytes[chunk] <= records.filledBytes(chunk) / 3) sparse.set(chunk);
    }

    private void emptySparseChunk() {
        if (!sparse.isEmpty()) removeChunk(sparse.nextSetBit(0), true);
    }

    private void evictFor(long moreBytes) {
        while (bytes() + moreBytes > bytesMax && !chunks.isEmpty())
            evictChunk();
    }

    private void evictChunk() {
        if (!sparse.isEmpty())
            emptySparseChunk();
        else if (chunks.size() > 1)
            removeChunk(chunks.getFirst(), false);
        else
            clear();
    }

    /// @param keepsUnused whether rows without a mark stay too
    private void removeChunk(int chunk, boolean keepsUnused) {
        for (int at = 0; at < records.filledBytes(chunk);) {
            int place = RowRecords.place(chunk, at);
            int size = records.size(place);
            at += size;
            int slot = rows.at(place);
            if (slot < 0) continue;
            boolean isUsed = rows.isMarked(slot);
            if (keepsUnused || isSpared(isUsed, records.weight(place))) {
                rows.move(slot, counted(records.move(place, chunkFor(size))));
                if (keepsUnused && isUsed) rows.mark(slot);
            } else {
                remove(slot);
                isComplete = false;
            }
        }
        records.removeChunk(chunk);
        chunks.remove(chunk);
        liveBytes[chunk] = 0;
        sparse.clear(chunk);
    }

    /// On average, at most twice as much is moved as evicted. That bounds the work if all rows are in use.
    private boolean isSpared(boolean isUsed, int weight) {
        boolean isSpared = isUsed && movedBytes < Math.min(MOVED_BYTES_MAX, bytesMax / 4);
        movedBytes = Math.max(0, movedBytes + (isSpared ? weight : -2L * weight));
        return isSpared;
    }

    /// Sets the memory that the rest of the node leaves to this cache. Called at each tick, so a
    /// large cache shrinks in steps.
    void limitTo(long bytes) {
        long wanted = Math.clamp(bytes, 0, ceilingBytes);
        if (bytes() - wanted > Math.max(DEFICIT_BYTES_MIN, ceilingBytes / DEFICIT_SHARE)) clear();
        for (int left = SHRINK_STEP_CHUNKS; left > 0 && bytes() > wanted; left--)
            evictChunk();
        bytesMax = Math.max(wanted, bytes());
    }

    /// Updates the cache after a commit. The rows of a large one would take too long to copy.
    ///
    /// @param takesNewRows false to keep only those that have replaced another
    void changed(List<Change> changes, boolean takesNewRows) {
        if (changes.size() > CHANGES_MAX) {
            clear();
            return;
        }
        for (int i = 0; i < changes.size(); i++) {
            if (changes.size() > WARM_CHANGES_MAX) rows.warmAhead(changes, i);
            var change = changes.get(i);
            var value = change.value();
            if (value != null && !takesNewRows && change.before() == null) {
                isComplete = false;
            } else if (value == null || changes instanceof PreparedChanges) {
                remove(rows.find(change.key()));
                isComplete &= value == null;
            } else {
                put(change.key(), value);
            }
        }
    }

    void clear() {
        records = new RowRecords();
        rows = new RowIndex(records);
        chunks.clear();
        liveBytes = new int[CHUNKS_MIN];
        sparse.clear();
        filling = -1;
        isComplete = false;
    }

    /// Called when the tables have no row.
    void onTablesEmptied() {
        clear();
        isComplete = true;
    }

    long bytesMax() {
        return bytesMax;
    }

    /// Estimates the memory that this cache uses.
    long bytes() {
        return chunks.isEmpty() ? 0 : records.heapBytes() + rows.heapBytes();
    }
}
