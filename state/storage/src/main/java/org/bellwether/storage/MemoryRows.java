package org.bellwether.storage;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.jspecify.annotations.Nullable;

/// The rows of tables in memory, with an index by key.
///
/// *Threads.* One thread at a time. The result of [#freeze] can be read by any thread.
final class MemoryRows {
    /// Heap per row in addition to its record: in the index while it grows, and in the sorted order that a view
    /// creates.
    static final int ROW_BYTES = 56;

    private final MemoryRecords records;
    private final RowIndex index;
    private final int chunksMax;

    MemoryRows() {
        this(MemoryRecords.CHUNKS_MAX);
    }

    MemoryRows(int chunksMax) {
        this.chunksMax = chunksMax;
        this.records = new MemoryRecords(chunksMax);
        this.index = new RowIndex(records);
    }

    @Nullable
    Versioned get(Bytes key) {
        int slot = index.find(key);
        return slot < 0 ? null : records.value(index.place(slot));
    }

    /// [RowIndex#warm]
    void warm(List<Bytes> keys) {
        index.warm(keys);
    }

    /// @return whether the key is new
    boolean put(Bytes key, Versioned row) {
        int slot = index.find(key);
        if (slot < 0) {
            index.add(key, records.append(key, row));
            return true;
        }
        int place = index.place(slot);
        if (!records.overwrite(place, key, row)) {
            index.move(slot, records.append(key, row));
            records.remove(place);
            reclaimSpace();
        }
        return false;
    }

    void remove(Bytes key) {
        int slot = index.find(key);
        if (slot < 0) return;
        int place = index.place(slot);
        index.remove(slot);
        records.remove(place);
        reclaimSpace();
    }

    private void reclaimSpace() {
        records.reclaimSpace((place, to) -> index.move(index.at(place), to));
    }

    /// Estimates by how much a change lets the rows grow.
    static long growth(RowStorage.Change change) {
        return rowBytes(change.key(), change.value()) - rowBytes(change.key(), change.before())
                - change.omittedBytes();
    }

    static long rowBytes(Bytes key, @Nullable Versioned row) {
        return row == null ? 0 : ROW_BYTES + key.length() + row.value().length();
    }

    /// Estimates the heap that the rows take.
    long heapBytes() {
        return records.heapBytes() + (long) index.size() * ROW_BYTES;
    }

    /// Returns the memory that the index keeps for deleted rows.
    long spareIndexBytes() {
        return Math.max(0, index.heapBytes() - (long) index.size() * ROW_BYTES);
    }

    /// Returns an upper bound for the memory that only frozen copies use.
    long frozenBytes() {
        return records.frozenBytes() + index.frozenBytes();
    }

    /// Whether less than this fraction of the capacity is left.
    boolean isFullBut(int part) {
        return !records.hasChunks(chunksMax / part);
    }

    /// Returns an immutable copy. It copies only one reference per some hundred rows. Until it is released, changes are
    /// more expensive.
    Frozen freeze() {
        return new Frozen(records.freeze(), index.freeze());
    }

    /// The rows at one moment.
    final class Frozen {
        final MemoryRecords records;
        private final FrozenIndex slots;

        private Frozen(MemoryRecords records, FrozenIndex slots) {
            this.records = records;
            this.slots = slots;
        }

        @Nullable
        Versioned get(Bytes key) {
            int place = index.findPlace(key, slots, records);
            return place < 0 ? null : records.value(place);
        }

        /// Returns what the thread that changes the rows must run when this copy is not read any more.
        /// It does not refer to the records.
        Runnable releaser() {
            return releaserOf(slots);
        }
    }

    private Runnable releaserOf(FrozenIndex slots) {
        return () -> {
            if (index.release(slots)) records.thaw();
        };
    }
}
