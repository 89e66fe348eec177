package org.bellwether.node.membership;

import org.bellwether.node.config.ClusterConfig;

/// Limits the handovers that a node starts by itself, because each one pauses writes. The wait
/// after an attempt doubles, by default from 5 seconds to almost 9 minutes. It is short again once
/// the node has needed no attempt for 10 minutes. Pure.
final class HandoverBudget {
    private static final int WAIT_HEARTBEATS_MIN = 40;
    private static final int DOUBLINGS_MAX = 7;
    private static final int FORGET_HEARTBEATS = 6_000;

    private final long heartbeatNanos;
    /// An attempt itself may take this long.
    private final long electionNanos;
    private boolean hasAttempted;
    private int doublings;
    private long nextAttemptNanos;

    HandoverBudget(ClusterConfig config) {
        this.heartbeatNanos = config.heartbeat().toNanos();
        this.electionNanos = config.electionTimeout().toNanos();
    }

    boolean allows(long nowNanos) {
        return !hasAttempted || nowNanos - nextAttemptNanos >= 0;
    }

    /// Counts an attempt. One during the wait counts as a part of the last.
    void spend(long nowNanos) {
        if (!allows(nowNanos)) return;
        boolean isRepeated = hasAttempted
                && nowNanos - nextAttemptNanos < FORGET_HEARTBEATS * heartbeatNanos;
        doublings = isRepeated ? Math.min(doublings + 1, DOUBLINGS_MAX) : 0;
        hasAttempted = true;
        nextAttemptNanos = nowNanos + electionNanos
                + (WAIT_HEARTBEATS_MIN * heartbeatNanos << doublings);
    }
}
