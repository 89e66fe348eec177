package org.bellwether.node.membership;

import org.bellwether.api.NodeId;
import org.bellwether.raft.Raft;

/// Checks which nodes are alive *now*: those that answer a heartbeat round started after the check began.
/// Recent contact is not enough. Time is counted in ticks, and ticks stop while this process is paused, so a
/// leader that resumes would still trust nodes that died in the meantime (ADR 8).
final class LivenessCheck {
    private static final long NOT_STARTED = -1;

    private final int heartbeatsMax;
    private long startRound = NOT_STARTED;
    private int heartbeats;

    /// @param heartbeatsMax heartbeat intervals after which a check is too old to prove anything
    LivenessCheck(int heartbeatsMax) {
        this.heartbeatsMax = heartbeatsMax;
    }

    void onHeartbeat() {
        if (++heartbeats > heartbeatsMax) reset();
    }

    void reset() {
        startRound = NOT_STARTED;
    }

    /// Starts a check if none is running.
    boolean hasAnswered(Raft raft, NodeId node) {
        if (startRound == NOT_STARTED) {
            startRound = raft.round();
            heartbeats = 0;
        }
        var report = raft.report(node);
        return report != null && report.echoedRound() > startRound;
    }
}
