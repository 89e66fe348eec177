package org.bellwether.storage;

import java.util.Arrays;
import org.bellwether.api.Bytes;

/// The places of [FlatRecords], sorted by key.
///
/// *Threads.* Any, as long as the keys do not change.
public final class RowOrder {
    /// Up to this many rows are sorted by insertion.
    private static final int FEW_ROWS = 16;
    private static final int PART_BYTES = 3;

    private final FlatRecords records;
    private final int[] sorted;

    /// @param rows places of the rows; the array is modified
    public RowOrder(FlatRecords records, long[] rows) {
        this.records = records;
        sort(rows, 0, rows.length, 0);
        this.sorted = Arrays.stream(rows).mapToInt(row -> (int) row).toArray();
    }

    public int size() {
        return sorted.length;
    }

    /// @return the place of the row with this rank
    public int place(int rank) {
        return sorted[rank];
    }

    /// @return the number of keys before this one
    public int rankOf(Bytes key) {
        int low = 0;
        int high = sorted.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (compareKey(sorted[middle], key) < 0)
                low = middle + 1;
            else
                high = middle;
        }
        return low;
    }

    /// Sorts by a few bytes after the common prefix of all keys, which can be compared as numbers. Rows that are equal
    /// there are sorted in the same way by the bytes behind.
    ///
    /// @param known length of a prefix that all keys have
    private void sort(long[] rows, int from, int end, int known) {
        if (end - from <= FEW_ROWS) {
            sortFew(rows, from, end);
            return;
        }
        int common = commonBytes(rows, from, end, known);
        for (int i = from; i < end; i++)
            rows[i] = (long) keyPart((int) rows[i], common) << Integer.SIZE | (int) rows[i];
        Arrays.sort(rows, from, end);
        for (int i = from, next; i < end; i = next) {
            next = i + 1;
            while (next < end && rows[next] >> Integer.SIZE == rows[i] >> Integer.SIZE)
                next++;
            // Keys that end within these bytes are all different.
            if (next - i > 1) sort(rows, i, next, common + PART_BYTES);
        }
    }

    private int commonBytes(long[] rows, int from, int end, int known) {
        int first = (int) rows[from];
        var bytes = records.bytes(first);
        int start = records.keyAt(first) + known;
        int common = records.keyBytes(first) - known;
        for (int i = from; i < end && common > 0; i++) {
            int place = (int) rows[i];
            int differs = Arrays.mismatch(bytes, start, start + common, records.bytes(place),
                    records.keyAt(place) + known, records.keyEnd(place));
            if (differs >= 0) common = Math.min(common, differs);
        }
        return known + common;
    }

    /// Returns the next bytes of a key, and how many there are, as a number with the same order as the keys. Missing
    /// bytes count as zero.
    private int keyPart(int place, int from) {
        var bytes = records.bytes(place);
        int at = records.keyAt(place) + from;
        int end = records.keyEnd(place);
        int part = 0;
        for (int i = at; i < at + PART_BYTES; i++)
            part = part << Byte.SIZE | (i < end ? bytes[i] & 0xff : 0);
        part = part << Byte.SIZE | Math.min(end - at, PART_BYTES + 1);
        return part ^ Integer.MIN_VALUE; // the highest bit is no sign
    }

    private void sortFew(long[] rows, int from, int end) {
        for (int i = from + 1; i < end; i++) {
            long row = rows[i];
            int to = i;
            for (; to > from && compareKeys((int) rows[to - 1], (int) row) > 0; to--)
                rows[to] = rows[to - 1];
            rows[to] = row;
        }
    }

    private int compareKeys(int one, int other) {
        return Arrays.compareUnsigned(records.bytes(one), records.keyAt(one), records.keyEnd(one),
                records.bytes(other), records.keyAt(other), records.keyEnd(other));
    }

    private int compareKey(int place, Bytes key) {
        return Arrays.compareUnsigned(records.bytes(place), records.keyAt(place),
                records.keyEnd(place), key.array(), 0, key.length());
    }
}
