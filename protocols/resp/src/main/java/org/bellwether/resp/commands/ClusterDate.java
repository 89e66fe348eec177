package org.bellwether.resp.commands;

import java.time.Instant;

/// The date that `TIME` and `INFO` report.
final class ClusterDate {

    private static final long DIFFERENCE_MILLIS_MAX = 250;

    private ClusterDate() {}

    /// Returns the cluster's date. This node's clock stands in for it while both agree, because it
    /// has microseconds, and does not jitter with the leader's messages.
    static Instant precise(long clusterMillis) {
        var own = Instant.now();
        return Math.abs(own.toEpochMilli() - clusterMillis) <= DIFFERENCE_MILLIS_MAX
                ? own
                : Instant.ofEpochMilli(clusterMillis);
    }
}
