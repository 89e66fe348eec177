package org.bellwether.raft;

import org.bellwether.api.NodeId;
import org.jspecify.annotations.Nullable;

/// A node's current term and its vote in that term (`currentTerm` and `votedFor` of Raft, figure
/// 2). The node must store it before it promises anything.
public record Ballot(long term, @Nullable NodeId vote) {
    public static final Ballot INITIAL = new Ballot(0, null);
}
