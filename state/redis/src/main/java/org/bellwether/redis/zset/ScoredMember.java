package org.bellwether.redis.zset;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.machine.tree.Work;
import org.bellwether.redis.collection.Doubles;

/// An element of a sorted set. The array must not be changed, and the score is not NaN.
@SuppressWarnings("ArrayRecordComponent")
public record ScoredMember(byte[] member, double score) {
    /// The order of a sorted set, in which -0 equals 0.
    private static final Comparator<ScoredMember> ORDER = (one, other) -> one.score == other.score
            ? Arrays.compareUnsigned(one.member, other.member)
            : Double.compare(one.score, other.score);
    private static final PrefixSort<ScoredMember> SORT = new PrefixSort<>(
            each -> StoredSortedSet.sortable(each.score), ORDER, each -> each.member.length);
    /// Sorted elements are not in the order of the heap, so each later use of one misses the processor's cache.
    private static final int MOVED_STEPS = 13;

    /// Decodes a member as redelivery keeps it, behind its score.
    public static ScoredMember ofKept(byte[] kept) {
        return new ScoredMember(Arrays.copyOfRange(kept, Double.BYTES, kept.length),
                ByteBuffer.wrap(kept).getDouble());
    }

    /// Puts the elements into the order of a sorted set.
    static void sort(List<ScoredMember> elements, Work work) {
        for (int i = 1; i < elements.size(); i++) {
            work.addBytes(elements.get(i).member.length);
            if (ORDER.compare(elements.get(i - 1), elements.get(i)) > 0) {
                work.add((long) MOVED_STEPS * elements.size());
                SORT.sort(elements, work);
                return;
            }
        }
    }

    /// Returns an upper bound. The real number depends on the Java release, so it must not count as work.
    public static long comparisonsToSort(int count) {
        return (long) count * (Integer.SIZE - Integer.numberOfLeadingZeros(count));
    }

    /// Counts this element as [held][Work#hold], and returns it.
    public ScoredMember heldBy(Work work) {
        work.hold(2, member.length);
        return this;
    }

    /// Returns the score as an argument of `ZADD`.
    public byte[] scoreText() {
        return Bytes.utf8(Doubles.format(score)).array();
    }
}
