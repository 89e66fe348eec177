package org.bellwether.node.config;

import java.time.Instant;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Revision;

/// The revision and the term at which a cluster begins that a restore or a recovery creates.
///
/// Clients keep revisions and write tokens of the lost cluster, so the new one must not issue them
/// again. The data does not show how far the lost cluster had counted, and a fixed increment would
/// repeat itself at the second restore of one backup. So both numbers come from the time in the new
/// cluster's ID, at rates that a cluster does not reach on average.
///
/// @param millis from the beginning of 2026 to the creation of the cluster
public record ClusterEpoch(long millis) {
    private static final long ORIGIN_MILLIS = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();
    /// A machine whose clock is not set still skips a day's worth.
    private static final long MILLIS_MIN = 86_400_000;
    /// Revisions fit into JavaScript's 53 bits for a thousand years, and into the 14 digits that
    /// Lua prints until 2038.
    private static final long REVISIONS_PER_MILLI = 250;

    public static ClusterEpoch of(ClusterId cluster) {
        long createdMillis = cluster.uuid().getMostSignificantBits() >>> 16;
        return new ClusterEpoch(Math.max(MILLIS_MIN, createdMillis - ORIGIN_MILLIS));
    }

    public long term() {
        return millis / 1_000;
    }

    /// @param kept the revision of the data, which may be ahead of the clock
    public Revision revisionAfter(Revision kept) {
        long byClock = millis * REVISIONS_PER_MILLI;
        return new Revision(kept.number() < byClock ? byClock : kept.number() + byClock);
    }
}
