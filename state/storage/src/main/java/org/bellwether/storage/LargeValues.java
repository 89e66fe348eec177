package org.bellwether.storage;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;
import org.bellwether.api.Bytes;
import org.bellwether.memory.HeapSizes;
import org.jspecify.annotations.Nullable;

/// Values that are kept as separate objects and identified by numbers, because copying them would be expensive.
final class LargeValues {
    private @Nullable Bytes[] values;
    private int[] free = new int[16];
    private int freeCount;
    private int count;
    private long heapBytes;
    private long removedBytes;
    /// The numbers of the values that are younger than the last copy.
    private final BitSet uncopied = new BitSet();

    /// Heap per value in addition to its bytes: two objects, a reference and the entry in the list of free numbers.
    private static final int VALUE_BYTES = 48;

    /// Estimates the heap that a value takes.
    private static long heapBytesOf(Bytes value) {
        return VALUE_BYTES + HeapSizes.ofArray(value.length());
    }

    LargeValues() {
        this(new Bytes[16], 0);
    }

    private LargeValues(@Nullable Bytes[] values, int count) {
        this.values = values;
        this.count = count;
    }

    Bytes get(int number) {
        return Objects.requireNonNull(values[number], "a record has the number of a value");
    }

    int add(Bytes value) {
        if (freeCount == 0 && count == values.length) values = Arrays.copyOf(values, 2 * count);
        int number = freeCount > 0 ? free[--freeCount] : count++;
        values[number] = value;
        uncopied.set(number);
        heapBytes += heapBytesOf(value);
        return number;
    }

    void remove(int number) {
        var value = get(number);
        heapBytes -= heapBytesOf(value);
        if (!uncopied.get(number)) removedBytes += heapBytesOf(value);
        values[number] = null;
        if (freeCount == free.length) free = Arrays.copyOf(free, 2 * freeCount);
        free[freeCount++] = number;
    }

    /// Estimates the heap that all values take.
    long heapBytes() {
        return heapBytes;
    }

    /// Returns the size of the copied values that were removed since [#forgetRemoved]. Copies may still refer to them.
    long removedBytes() {
        return removedBytes;
    }

    void forgetRemoved() {
        removedBytes = 0;
    }

    LargeValues copy() {
        uncopied.clear();
        return new LargeValues(Arrays.copyOf(values, count), count);
    }
}
