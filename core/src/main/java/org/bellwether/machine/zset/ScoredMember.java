package org.bellwether.machine.zset;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.bellwether.machine.tree.Work;

/// An element of a sorted set. The array must not be changed, and the score is not NaN.
@SuppressWarnings("ArrayRecordComponent")
public record ScoredMember(byte[] member, double score) {
    /// The order of a sorted set, in which -0 equals 0.
    private static final Comparator<ScoredMember> ORDER = (one, other) -> one.score == other.score
            ? Arrays.compareUnsigned(one.member, other.member)
            : Double.compare(one.score, other.score);

    /// Puts the elements into the order of a sorted set.
    static void sort(List<ScoredMember> elements, Work work) {
        long bytes = 0;
        boolean isSorted = true;
        for (int i = 0; i < elements.size(); i++) {
            bytes += elements.get(i).member.length;
            work.addBytes(elements.get(i).member.length);
            isSorted = isSorted
                    && (i == 0 || ORDER.compare(elements.get(i - 1), elements.get(i)) <= 0);
        }
        if (isSorted) return;
        long comparisons = comparisonsToSort(elements.size());
        work.add(comparisons);
        work.addBytes(comparisons * (bytes / elements.size()));
        elements.sort(ORDER);
    }

    /// Returns an upper bound. The real number depends on the Java release, so it must not count as work.
    public static long comparisonsToSort(int count) {
        return (long) count * (Integer.SIZE - Integer.numberOfLeadingZeros(count));
    }
}
