package org.bellwether.machine.keyspace;

import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.machine.tree.Tree;
import org.bellwether.machine.tree.WorkLimitException;
import org.bellwether.memory.HeapSizes;
import org.jspecify.annotations.Nullable;

/// Measures the [ChangedRows] of one entry, and holds them to the write limit.
final class ChangeSize {
    /// The keys and current values of the changed rows.
    private long changedBytes;
    /// The same, with the gaps behind large values in the heap.
    private long heapBytes;
    /// All values that were read from the storage, or written.
    private long touchedBytes;
    private long addedBlocks;
    private long addedExpiring;
    private int rowsMax = Integer.MAX_VALUE;
    private long changedBytesMax = Long.MAX_VALUE;

    void limit(int newRowsMax, long bytesMax) {
        rowsMax = newRowsMax;
        changedBytesMax = bytesMax;
    }

    /// @throws WorkLimitException if the entry is too large
    void requireWithinLimit(int changedRows) {
        if (changedRows > rowsMax)
            throw new WorkLimitException("write", changedRows, rowsMax, "changed keys and blocks");
        if (changedBytes > changedBytesMax)
            throw new WorkLimitException("write", changedBytes, changedBytesMax, "changed bytes");
    }

    void onRead(@Nullable Versioned row) {
        touchedBytes += length(row);
    }

    /// @param isFirst whether the entry has not changed this row before
    void onChange(Bytes key, @Nullable Versioned replaced, @Nullable Versioned after,
            boolean isFirst) {
        addedExpiring += expiringRows(after) - expiringRows(replaced);
        touchedBytes += length(after);
        changedBytes += length(after) + (isFirst ? key.length() : -length(replaced));
        heapBytes += HeapSizes.ofArray(length(after))
                + (isFirst ? key.length() : -HeapSizes.ofArray(length(replaced)));
    }

    void onBlockAdded(int bytes) {
        addedBlocks += Math.ceilDiv(bytes, Tree.BLOCK_BYTES_MAX);
    }

    /// The entry has deleted all rows, and so holds no earlier change any more.
    void onCleared() {
        changedBytes = 0;
        heapBytes = 0;
    }

    long changedBytes() {
        return changedBytes;
    }

    long heapBytes() {
        return heapBytes;
    }

    long touchedBytes() {
        return touchedBytes;
    }

    /// Returns the number of new blocks. A large one counts several times, as it does for
    /// [Garbage].
    long addedBlocks() {
        return addedBlocks;
    }

    /// Returns the growth of the number of rows with a deadline. A large one counts several times.
    long addedExpiring() {
        return addedExpiring;
    }

    private static int expiringRows(@Nullable Versioned row) {
        return row == null || row.expires() == Versioned.NEVER
                ? 0
                : 1 + row.value().length() / Tree.BLOCK_BYTES_MAX;
    }

    static int length(@Nullable Versioned row) {
        return row == null ? 0 : row.value().length();
    }
}
