package org.bellwether.node.writes;

import java.time.Duration;
import org.bellwether.raft.Raft;

/// Asks the leader to correct the membership if this node was started with other options than the
/// membership records.
final class MembershipRepair {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final WriteParts parts;
    private final Writes writes;
    private boolean isRequested;

    MembershipRepair(WriteParts parts, Writes writes) {
        this.parts = parts;
        this.writes = writes;
    }

    void onHeartbeat(Raft raft) {
        if (raft.leader() == null || isRequested) return;
        var correction = parts.cluster().correction(raft);
        if (correction == null) return;
        isRequested = true;
        writes.addOwn(correction, TIMEOUT,
                () -> parts.loop().schedule(RETRY, () -> isRequested = false));
    }
}
