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

    private final byte[] ranks;
    private final Work work;

    Registers(Work work) {
        work.addBytes(COUNT);
        this.ranks = new byte[COUNT];
        this.work = work;
    }

    int get(int index) {
        return ranks[index];
    }

    void raise(int index, int rank) {
        ranks[index] = (byte) Math.max(ranks[index], rank);
    }

    /// The improved estimator of Otmar Ertl, "New cardinality estimation algorithms for HyperLogLog sketches" (2017).
    long estimate() {
        work.add(2 * PASS_STEPS);
        var histogram = new int[Long.SIZE];
        for (byte rank : ranks)
            histogram[rank]++;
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
