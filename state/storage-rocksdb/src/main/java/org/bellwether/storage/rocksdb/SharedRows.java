package org.bellwether.storage.rocksdb;

import java.util.Arrays;
import java.util.Objects;
import org.bellwether.api.Versioned;
import org.bellwether.memory.HeapSizes;
import org.jspecify.annotations.Nullable;

/// Numbers the rows that [RowRecords] refer to instead of copying them.
final class SharedRows {
    /// The objects of a row beside its bytes, and its place here.
    private static final int OBJECT_BYTES = 128;
    private static final int WARMED_BYTES_MAX = 2 * 1024;
    private static final int LINE_BYTES = 64;
    private static final byte[] NONE = {};

    private @Nullable Versioned[] rows = new Versioned[16];
    /// The arrays of their values, which are two cache misses away from a row.
    private byte[][] values = new byte[16][];
    /// Spares a replacement the cache misses of reading the old row.
    private int[] sizes = new int[16];
    private int[] free = new int[16];
    private int freeCount;
    private int count;
    private long bytes;
    /// Prevents the compiler from removing the reads in [#getWarm].
    @SuppressWarnings("UnusedVariable")
    private int warmed;

    static int bytesOf(Versioned row) {
        return (int) (OBJECT_BYTES + HeapSizes.ofArray(row.value().length()));
    }

    /// @return the number of the row
    int add(Versioned row) {
        if (freeCount == 0 && count == rows.length) {
            rows = Arrays.copyOf(rows, 2 * count);
            values = Arrays.copyOf(values, 2 * count);
            sizes = Arrays.copyOf(sizes, 2 * count);
            free = new int[2 * count];
        }
        int number = freeCount > 0 ? free[--freeCount] : count++;
        set(number, row);
        return number;
    }

    Versioned get(int number) {
        return Objects.requireNonNull(rows[number]);
    }

    /// Returns a row that is in the CPU's caches. A search within a block would wait for one cache
    /// miss after the other; these overlap.
    Versioned getWarm(int number) {
        var row = get(number);
        var value = values[number];
        int sum = row.value().length();
        for (int at = Math.min(value.length, WARMED_BYTES_MAX) - 1; at >= 0; at -= LINE_BYTES)
            sum += value[at];
        warmed += sum;
        return row;
    }

    void set(int number, Versioned row) {
        int size = bytesOf(row);
        bytes += size - sizes[number];
        sizes[number] = size;
        rows[number] = row;
        values[number] = row.value().array();
    }

    void remove(int number) {
        bytes -= sizes[number];
        sizes[number] = 0;
        rows[number] = null;
        values[number] = NONE;
        free[freeCount++] = number;
    }

    /// Estimates the heap of one row.
    int bytes(int number) {
        return sizes[number];
    }

    /// Estimates the heap of all rows.
    long bytes() {
        return bytes;
    }
}
