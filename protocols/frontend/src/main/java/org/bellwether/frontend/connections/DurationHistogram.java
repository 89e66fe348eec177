package org.bellwether.frontend.connections;

/// Counts durations in fixed buckets. It has plain fields and is used only on the event loop, so that a measurement
/// takes a few nanoseconds.
public final class DurationHistogram {
    private static final long MICROSECOND = 1_000;
    private static final long MILLISECOND = 1_000_000;
    private static final long[] BOUNDS_NANOS = {
            50 * MICROSECOND, 100 * MICROSECOND, 250 * MICROSECOND, 500 * MICROSECOND,
            MILLISECOND, 2_500 * MICROSECOND, 5 * MILLISECOND, 10 * MILLISECOND,
            25 * MILLISECOND, 50 * MILLISECOND, 100 * MILLISECOND, 250 * MILLISECOND,
            500 * MILLISECOND, 1_000 * MILLISECOND, 2_500 * MILLISECOND, 5_000 * MILLISECOND,
            10_000 * MILLISECOND};

    /// The first bucket for durations with this number of bits, so that a search takes a step or two.
    private static final int[] FIRST_BUCKETS = firstBuckets();

    private final long[] counts = new long[BOUNDS_NANOS.length + 1];
    private long sumNanos;

    /// The state of a histogram at one moment.
    ///
    /// @param counts one per bound, each without those before it, and then those above the last bound
    public record Snapshot(long[] counts, long sumNanos) {}

    private static int[] firstBuckets() {
        var first = new int[Long.SIZE];
        for (int bits = 1; bits < first.length; bits++) {
            long shortest = 1L << (bits - 1);
            first[bits] = first[bits - 1];
            while (first[bits] < BOUNDS_NANOS.length && BOUNDS_NANOS[first[bits]] < shortest)
                first[bits]++;
        }
        return first;
    }

    /// Returns the upper bounds of the buckets, in nanoseconds.
    public static long[] boundsNanos() {
        return BOUNDS_NANOS.clone();
    }

    /// @param nanos a negative duration counts as 0
    public void record(long nanos) {
        int bucket = nanos <= 0 ? 0 : FIRST_BUCKETS[Long.SIZE - Long.numberOfLeadingZeros(nanos)];
        while (bucket < BOUNDS_NANOS.length && nanos > BOUNDS_NANOS[bucket])
            bucket++;
        counts[bucket]++;
        sumNanos += Math.max(0, nanos);
    }

    public Snapshot snapshot() {
        return new Snapshot(counts.clone(), sumNanos);
    }
}
