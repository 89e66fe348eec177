package org.bellwether.raft;

import org.bellwether.api.NodeId;
import org.jspecify.annotations.Nullable;

/// The role of a node in its current term (Raft §5.1, figure 4). Only these transitions are legal:
///
/// ```
/// Follower  → Candidate  its election timer ends and it is a voter; or it receives TimeoutNow
/// Candidate → Candidate  pre-vote won: requests votes; no majority in time: starts again
/// Candidate → Leader     a majority of votes, its own vote synced
/// Candidate → Follower   a higher term, or a leader in this term
/// Leader    → Follower   a higher term, no majority heard for an election timeout, or a disk that hangs
/// ```
sealed interface Role permits Follower, Candidate, Leader {
    void tick();

    /// See [Raft#idleTicks].
    int idleTicks();

    void received(NodeId from, Message message);

    /// The disk has synced a group.
    void synced();

    void connected(NodeId peer);

    void disconnected(NodeId peer);

    /// A linearizable read needs a read index.
    void readArrived();

    /// The known leader of this term, or null.
    @Nullable
    NodeId leader();
}
