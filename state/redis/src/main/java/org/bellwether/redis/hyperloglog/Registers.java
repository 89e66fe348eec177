package org.bellwether.redis.hyperloglog;

import org.bellwether.machine.tree.Work;

/// The registers of a HyperLogLog, one byte each, and the number of elements that they suggest.
final class Registers {
    /// The low bits of an element's hash, which choose its register.
    static final int INDEX_BITS = 14;
    static final int COUNT = 1 << INDEX_BITS;
    /// The other bits. The register gets the number of zeros at their end, plus 1.
    static final int RANK_BITS = Long.SIZE - INDEX_BITS;
    /// One pass over all registers.
    static final int PASS_STEPS = COUNT / 12;

    /// 1 / (2 ln 2).
    private static final double ALPHA = 0.7213475204444817;

    /// The highest bit of each byte, which no rank has.
    private static final long HIGH_BITS = 0x8080_8080_8080_8080L;

    /// Eight registers in each word, from its lowest byte on.
    private final long[] ranks;
    private final Work work;

    Registers(Work work) {
        work.addBytes(COUNT);
        this.ranks = new long[COUNT / Long.BYTES];
        this.work = work;
    }

    int get(int index) {
        return (byte) (ranks[index / Long.BYTES] >> shiftOf(index));
    }

    void raise(int index, int rank) {
        raiseEight(index / Long.BYTES, (long) rank << shiftOf(index));
    }

    private static int shiftOf(int index) {
        return index % Long.BYTES * Byte.SIZE;
    }

    /// Raises the registers of a word at once. A byte of the difference keeps its highest bit if the
    /// register is at least as high already.
    void raiseEight(int word, long eight) {
        long stays = ((ranks[word] | HIGH_BITS) - eight) & HIGH_BITS;
        long kept = stays - (stays >>> (Byte.SIZE - 1));
        ranks[word] = (ranks[word] & kept) | (eight & ~kept);
    }

    /// The improved estimator of Otmar Ertl, "New cardinality estimation algorithms for HyperLogLog sketches" (2017).
    long estimate() {
        work.add(2 * PASS_STEPS);
        var histogram = new int[Long.SIZE];
        for (long eight : ranks) {
            if (eight == 0) {
                histogram[0] += Long.BYTES;
                continue;
            }
            for (int shift = 0; shift < Long.SIZE; shift += Byte.SIZE)
                histogram[(int) (eight >> shift) & (Long.SIZE - 1)]++;
        }
        double m = COUNT;
        double sum = m * tau((m - histogram[RANK_BITS + 1]) / m);
        for (int rank = RANK_BITS; rank >= 1; rank--)
            sum = (sum + histogram[rank]) * 0.5;
        sum += m * sigma(histogram[0] / m);
        double estimate = ALPHA * m * m / sum;
        // Only forged registers exceed 63 bits. Redis on x86-64 then replies with the smallest number.
        return estimate < 0x1p63 ? StrictMath.round(estimate) : Long.MIN_VALUE;
    }

    /// The correction for registers that are 0.
    private static double sigma(double share) {
        if (share == 1) return Double.POSITIVE_INFINITY;
        double power = share;
        double sum = share;
        for (double weight = 1;; weight *= 2) {
            power *= power;
            double next = sum + power * weight;
            if (next == sum) return sum;
            sum = next;
        }
    }

    /// The correction for registers that have the highest rank.
    private static double tau(double share) {
        if (share == 0 || share == 1) return 0;
        double root = share;
        double sum = 1 - share;
        for (double weight = 0.5;; weight *= 0.5) {
            root = StrictMath.sqrt(root);
            double next = sum - (1 - root) * (1 - root) * weight;
            if (next == sum) return sum / 3;
            sum = next;
        }
    }
}
