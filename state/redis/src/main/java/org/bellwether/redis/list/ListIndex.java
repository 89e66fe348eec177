package org.bellwether.redis.list;

import java.util.Arrays;
import java.util.BitSet;
import org.bellwether.machine.tree.Tree;
import org.bellwether.machine.tree.Work;

/// Finds the elements of a list by their values, while the list only loses elements. A script that
/// takes each of 100,000 jobs out of a list with `LREM` would otherwise compare billions of them.
///
/// An element keeps the *slot* that was its position at first. A Fenwick tree counts the removed
/// slots before it, which gives its position now.
final class ListIndex {
    /// An index takes 12 bytes for each element, and lives as long as its write.
    static final int ELEMENTS_MAX = 1 << 20;
    private static final int ELEMENT_STEPS = 6;

    /// For each element its hash and, in the lower half, its slot; sorted.
    private final long[] entries;
    private final BitSet removedEntries = new BitSet();
    private final int[] removedSlots;

    ListIndex(Tree list, Work work) {
        entries = new long[Math.toIntExact(list.size())];
        removedSlots = new int[entries.length + 1];
        for (var cursor = list.at(0); cursor.isValid(); cursor.next()) {
            work.add(ELEMENT_STEPS);
            entries[(int) cursor.position()] = firstEntry(cursor.value()) | cursor.position();
        }
        Arrays.sort(entries);
    }

    private static long firstEntry(byte[] value) {
        return (long) Arrays.hashCode(value) << Integer.SIZE;
    }

    /// Removes the matches that are nearest to one end from the list, and returns their number.
    long remove(Tree list, byte[] value, ListEnd start, long countMax) {
        int from = rank(firstEntry(value));
        int to = rank(firstEntry(value) | Integer.MAX_VALUE);
        long count = 0;
        int at = present(start == ListEnd.LEFT ? from : to - 1, start);
        for (; at >= from && at < to && count < countMax; at = present(at + step(start), start)) {
            int slot = (int) entries[at];
            int position = slot - removedBefore(slot);
            if (!list.at(position).hasValue(value)) continue;
            list.removeRange(position, position + 1L);
            removedEntries.set(at);
            for (int i = slot + 1; i < removedSlots.length; i += Integer.lowestOneBit(i))
                removedSlots[i]++;
            count++;
        }
        return count;
    }

    private int rank(long entry) {
        int found = Arrays.binarySearch(entries, entry);
        return found < 0 ? ~found : found;
    }

    private static int step(ListEnd start) {
        return start == ListEnd.LEFT ? 1 : -1;
    }

    /// Returns the first entry from this one on whose element is still in the list.
    private int present(int at, ListEnd start) {
        return start == ListEnd.LEFT
                ? removedEntries.nextClearBit(at)
                : removedEntries.previousClearBit(at);
    }

    private int removedBefore(int slot) {
        int count = 0;
        for (int i = slot; i > 0; i -= Integer.lowestOneBit(i))
            count += removedSlots[i];
        return count;
    }
}
