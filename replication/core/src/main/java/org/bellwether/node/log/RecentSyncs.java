package org.bellwether.node.log;

import java.time.Duration;
import java.util.Arrays;

/// The durations of the log's last syncs.
public final class RecentSyncs {
    private static final int KEPT = 5;
    private static final long AGE_MAX_NANOS = Duration.ofMinutes(1).toNanos();

    private final int[] millis = new int[KEPT];
    private long count;
    private long lastNanos;

    void add(long startNanos, long endNanos) {
        millis[(int) (count++ % KEPT)] = (int) ((endNanos - startNanos) / 1_000_000);
        lastNanos = endNanos;
    }

    public long nanosSinceLast(long nowNanos) {
        return nowNanos - lastNanos;
    }

    /// Returns the durations in ascending order, or none if they are too few or too old to judge.
    public int[] sortedMillis(long nowNanos) {
        return count < KEPT || nanosSinceLast(nowNanos) > AGE_MAX_NANOS
                ? new int[0]
                : Arrays.stream(millis).sorted().toArray();
    }
}
