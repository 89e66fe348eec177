package org.bellwether.node.requests;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A message with writes that this node has forwarded to a leader.
public final class SentForward {
    public final KnownLeader leader;
    /// In the order of the message.
    public final List<PendingWrite> callers;
    final long id;
    final Runnable onSettled;
    /// When this node learned of a leader of a later term; null while there is none.
    @Nullable
    Long newLeaderNanos;

    /// @param onSettled runs when the last caller has left [InFlightRequests]
    public SentForward(long id, KnownLeader leader, List<PendingWrite> callers,
            Runnable onSettled) {
        this.id = id;
        this.leader = leader;
        this.callers = callers;
        this.onSettled = onSettled;
    }
}
