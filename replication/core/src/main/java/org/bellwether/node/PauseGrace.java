package org.bellwether.node;

import org.bellwether.node.config.ClusterConfig;
import org.jspecify.annotations.Nullable;

/// Lets a node that has stood still catch up before its callers time out. Their outcomes may be in
/// messages and entries that it has not read yet.
final class PauseGrace {
    /// Enough to find the new leader, or to elect one.
    private static final int ELECTION_TIMEOUTS = 3;

    private final long pauseNanosMin;
    private final int heartbeats;
    private @Nullable Long lastHeartbeatNanos;
    private int heartbeatsLeft;

    PauseGrace(ClusterConfig config) {
        this.pauseNanosMin = config.electionTimeout().toNanos();
        this.heartbeats = (int) config.electionTimeout().multipliedBy(ELECTION_TIMEOUTS)
                .dividedBy(config.heartbeat());
    }

    /// A pause within the grace period does not prolong it, so callers time out on a starved node too.
    void onHeartbeat(long nowNanos) {
        long pause = pauseUntil(nowNanos);
        lastHeartbeatNanos = nowNanos;
        if (heartbeatsLeft > 0)
            heartbeatsLeft--;
        else if (pause > 0) heartbeatsLeft = heartbeats;
    }

    boolean isActive(long nowNanos) {
        return heartbeatsLeft > 0 || pauseUntil(nowNanos) > 0;
    }

    private long pauseUntil(long nowNanos) {
        long gap = lastHeartbeatNanos == null ? 0 : nowNanos - lastHeartbeatNanos;
        return gap < pauseNanosMin ? 0 : gap;
    }
}
