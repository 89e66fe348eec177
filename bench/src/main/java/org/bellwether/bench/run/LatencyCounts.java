package org.bellwether.bench.run;

import java.util.stream.IntStream;

/// Counts latencies in steps of 0.1 ms. It allocates nothing meanwhile, so it adds no work for the
/// garbage collector.
final class LatencyCounts {
    private static final long STEP_NANOS = 100_000;
    /// Covers a minute. Longer latencies count as that.
    private final int[] counts = new int[600_001];

    void add(long nanos) {
        counts[Math.clamp(Math.ceilDiv(nanos, STEP_NANOS), 0, counts.length - 1)]++;
    }

    /// @param share 0.99 for p99, and 1 for the maximum
    double millisAt(double share) {
        long rank = (long) Math.ceil(share * IntStream.of(counts).asLongStream().sum());
        int step = 0;
        for (long seen = counts[0]; seen < rank; seen += counts[step])
            step++;
        return step * STEP_NANOS / 1e6;
    }
}
