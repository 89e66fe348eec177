package org.bellwether.node.time;

import org.bellwether.api.NodeId;
import org.bellwether.node.context.LocalState;
import org.bellwether.node.context.NodeContext;
import org.bellwether.raft.Raft;
import org.bellwether.transport.PeerMessage;
import org.jspecify.annotations.Nullable;

/// Stops a follower whose leader serves clients in a version below the floor.
///
/// A leader of this release sends no status before it has raised the version. So a leader is older
/// if the version is still below the floor at the commit index of one of its statuses.
public final class OlderLeaderWatch {
    private final LocalState state;
    private final NodeContext context;
    /// Under load, a follower may never reach the commit index of the latest status.
    private @Nullable FirstStatus first;

    private record FirstStatus(NodeId leader, long term, long commitIndex) {}

    public OlderLeaderWatch(LocalState state, NodeContext context) {
        this.state = state;
        this.context = context;
    }

    public void received(NodeId from, PeerMessage.OfNodes message) {
        if (message instanceof PeerMessage.StatusBroadcast status
                && (first == null || status.term() > first.term))
            first = new FirstStatus(from, status.term(), status.commitIndex());
    }

    public void onHeartbeat(Raft raft) {
        if (first != null && first.term == raft.term() && state.machine().hasOldData()
                && state.storage().appliedIndex() >= first.commitIndex) {
            context.fail(new OlderReleaseException(context.nameOf(first.leader),
                    state.machine().version()));
        }
    }
}
