package org.bellwether.node.writes;

import org.bellwether.node.requests.PendingWrite;
import org.bellwether.raft.Raft;

/// Handles the writes in the node's [Inbox]. A candidate or a learner acts as a follower.
///
/// ```
/// Follower → Leader    the node wins an election
/// Follower → Follower  the term changes, or the known leader does
/// Leader   → Follower  the node steps down, or stops
/// ```
///
/// Each move makes a new object, so no layer or fence outlives its term. The callers stay in the
/// [WriteStages].
sealed interface WriteRole permits LeaderWrites, FollowerWrites {
    /// Puts a write that has just arrived into the inbox, or refuses it.
    void enqueue(PendingWrite write);

    /// Passes on as many writes from the inbox as suit one turn of the loop.
    void dispatch(Raft raft);

    Execution execution();
}
