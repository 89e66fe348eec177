package org.bellwether.node.membership;

import java.util.ArrayList;
import java.util.Map;
import java.util.TreeMap;
import org.bellwether.api.NodeId;
import org.bellwether.transport.PeerMessage.StatusBroadcast;
import org.jspecify.annotations.Nullable;

/// Records when each node last had applied everything that the leader had committed.
///
/// Each node has one checkpoint: a commit index and the time when it was recorded. Once the node has applied
/// that index, it had caught up at that time, and gets the next checkpoint. The result is therefore late by up
/// to one checkpoint: a node that is always 300 ms behind shows 300 to 600 ms.
public final class CaughtUpTimes {
    private final Map<NodeId, Checkpoint> checkpoints = new TreeMap<>();

    private static final class Checkpoint {
        @Nullable
        Long caughtUpNanos;
        long nanos;
        long commitIndex;

        void set(long index, long nowNanos) {
            nanos = nowNanos;
            commitIndex = index;
        }
    }

    public void update(StatusBroadcast status, long nowNanos) {
        var listed = new ArrayList<NodeId>();
        for (var node : status.nodes()) {
            listed.add(node.node());
            var checkpoint = checkpoints.get(node.node());
            if (checkpoint == null) {
                checkpoint = new Checkpoint();
                checkpoints.put(node.node(), checkpoint);
                checkpoint.set(status.commitIndex(), nowNanos);
            }
            if (node.appliedIndex() >= checkpoint.commitIndex) {
                checkpoint.caughtUpNanos = checkpoint.nanos;
                checkpoint.set(status.commitIndex(), nowNanos);
            }
            if (node.appliedIndex() >= status.commitIndex()) checkpoint.caughtUpNanos = nowNanos;
        }
        checkpoints.keySet().retainAll(listed);
    }

    /// Returns null if the node was never seen to have caught up.
    @Nullable
    public Long lastCaughtUpNanos(NodeId node) {
        var checkpoint = checkpoints.get(node);
        return checkpoint == null ? null : checkpoint.caughtUpNanos;
    }
}
