package org.bellwether.node;

import org.bellwether.node.config.ClusterConfig;
import org.bellwether.node.loop.Pauses;

/// Lets a node that has stood still catch up before its callers time out. Their outcomes may be in
/// messages and entries that it has not read yet.
final class PauseGrace {
    /// Enough to find the new leader, or to elect one.
    private static final int ELECTION_TIMEOUTS = 3;

    private final Pauses pauses;
    private final long pauseNanosMin;
    private int heartbeatsLeft;

    PauseGrace(ClusterConfig config, Pauses pauses) {
        this.pauses = pauses;
        this.pauseNanosMin = config.electionTimeout().toNanos();
        int heartbeats = (int) config.electionTimeout().multipliedBy(ELECTION_TIMEOUTS)
                .dividedBy(config.heartbeat());
        // A pause within the grace period does not prolong it, so callers time out on a starved node too.
        pauses.listen(config.electionTimeout(), _ -> {
            if (heartbeatsLeft == 0) heartbeatsLeft = heartbeats;
        });
    }

    void onHeartbeat() {
        if (heartbeatsLeft > 0) heartbeatsLeft--;
    }

    boolean isActive(long nowNanos) {
        return heartbeatsLeft > 0 || pauses.sinceTickNanos(nowNanos) >= pauseNanosMin;
    }
}
