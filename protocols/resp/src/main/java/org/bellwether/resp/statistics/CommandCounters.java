package org.bellwether.resp.statistics;

import java.util.SortedMap;
import java.util.TreeMap;

/// The calls of one command. As in Redis, their durations leave out all waiting.
public final class CommandCounters {
    /// Each doubling of the duration is divided into 2 to the power of this many buckets.
    private static final int FINE_BITS = 3;
    private static final int BUCKETS = 40 << FINE_BITS;

    private final long[] buckets = new long[BUCKETS];
    private long calls;
    private long micros;
    private long latencyMicros;
    private long rejected;
    private long failed;

    void addCall(CommandTime time, boolean hasFailed) {
        calls++;
        micros += time.executionMicros();
        latencyMicros += time.latencyMicros();
        if (hasFailed) failed++;
        buckets[Math.min(BUCKETS - 1, bucketOf(time.executionMicros()))]++;
    }

    void addRejected() {
        rejected++;
    }

    public long calls() {
        return calls;
    }

    public long micros() {
        return micros;
    }

    /// Returns the sum of the times from the start of the calls to their replies.
    public long latencyMicros() {
        return latencyMicros;
    }

    /// Returns the number of requests that were refused before they ran. They are no calls.
    public long rejected() {
        return rejected;
    }

    /// Returns the number of calls that have ended with an error.
    public long failed() {
        return failed;
    }

    /// A bucket includes its upper bound, so that powers of two are bounds.
    private static int bucketOf(long micros) {
        long below = Math.max(0, micros - 1);
        int shift = Math.max(0, Long.SIZE - Long.numberOfLeadingZeros(below) - FINE_BITS - 1);
        return (shift << FINE_BITS) + (int) (below >> shift);
    }

    private static long upperBound(int bucket) {
        int shift = Math.max(0, (bucket >> FINE_BITS) - 1);
        return bucket - ((long) shift << FINE_BITS) + 1 << shift;
    }

    /// Returns the microseconds within which this share of the calls has ended, up to an eighth too
    /// high.
    public long percentileMicros(double percent) {
        long left = (long) Math.ceil(calls * percent / 100);
        for (int bucket = 0; bucket < BUCKETS; bucket++) {
            left -= buckets[bucket];
            if (left <= 0) return upperBound(bucket);
        }
        return upperBound(BUCKETS - 1);
    }

    /// Returns how many calls took at most so many microseconds, for the powers of two at which that
    /// number rises.
    public SortedMap<Long, Long> histogram() {
        var histogram = new TreeMap<Long, Long>();
        long sum = 0;
        for (int bucket = 0; bucket < BUCKETS; bucket++) {
            sum += buckets[bucket];
            if (buckets[bucket] > 0)
                histogram.put(Long.highestOneBit(2 * upperBound(bucket) - 1), sum);
        }
        return histogram;
    }
}
