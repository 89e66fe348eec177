package org.bellwether.redis.zset;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import org.bellwether.machine.tree.Work;

/// Sorts objects by a number, and compares the objects themselves only where their numbers are close. An array of numbers is
/// sorted several times faster than one of objects, which are spread over the heap.
///
/// @param prefix a lower number, without sign, means an earlier object
/// @param length the bytes that a comparison of an object may read
record PrefixSort<T>(ToLongFunction<T> prefix, Comparator<T> order, ToIntFunction<T> length) {
    private static final int ELEMENT_STEPS = 2;
    private static final int NUMBER_COMPARISONS_PER_STEP = 4;

    void sort(List<T> elements, Work work) {
        int count = elements.size();
        work.add((long) ELEMENT_STEPS * count
                + ScoredMember.comparisonsToSort(count) / NUMBER_COMPARISONS_PER_STEP);
        // The lowest bits of each number give way to the index of its object.
        long indexMask = 2L * Integer.highestOneBit(count) - 1;
        var numbers = new long[count];
        for (int i = 0; i < count; i++)
            numbers[i] = ((prefix.applyAsLong(elements.get(i)) ^ Long.MIN_VALUE) & ~indexMask) | i;
        Arrays.sort(numbers);
        var unsorted = new ArrayList<>(elements);
        int firstTie = 0;
        for (int i = 0; i < count; i++) {
            elements.set(i, unsorted.get((int) (numbers[i] & indexMask)));
            if (i + 1 < count && ((numbers[i] ^ numbers[i + 1]) & ~indexMask) == 0) continue;
            if (i > firstTie) sortTies(elements.subList(firstTie, i + 1), work);
            firstTie = i + 1;
        }
    }

    private void sortTies(List<T> ties, Work work) {
        long bytes = 0;
        for (var each : ties)
            bytes += length.applyAsInt(each);
        long comparisons = ScoredMember.comparisonsToSort(ties.size());
        work.add(comparisons);
        work.addBytes(comparisons * (bytes / ties.size()));
        ties.sort(order);
    }
}
