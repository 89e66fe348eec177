package org.bellwether.node.membership;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.bellwether.api.NodeId;
import org.bellwether.node.context.NodeContext;
import org.bellwether.raft.Event;
import org.bellwether.raft.Raft;
import org.jspecify.annotations.Nullable;

/// Hands leadership over if this leader gets too little processor time, and another voter is well. The next leader may
/// get too little as well, so this happens only while the leader has rarely changed.
final class LeaderRelief {
    private static final int CHANGES_MAX = 3;
    private static final long PERIOD_NANOS = Duration.ofMinutes(10).toNanos();

    private final NodeContext context;
    /// When each of the last leaders was elected.
    private final Deque<Long> changes = new ArrayDeque<>();

    LeaderRelief(NodeContext context) {
        this.context = context;
    }

    void leaderElected(long nowNanos) {
        changes.addLast(nowNanos);
        if (changes.size() > CHANGES_MAX + 1) changes.removeFirst();
    }

    /// @param next a voter that is well; null if there is none
    void handOver(Raft raft, @Nullable NodeId next, long nowNanos) {
        boolean isRare = changes.size() <= CHANGES_MAX
                || nowNanos - changes.getFirst() >= PERIOD_NANOS;
        if (next != null && isRare && !raft.transferring())
            context.handle(new Event.Transfer(next));
    }
}
