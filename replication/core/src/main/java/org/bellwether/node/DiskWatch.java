package org.bellwether.node;

import org.bellwether.node.config.ClusterConfig;
import org.bellwether.node.log.LogWriter;
import org.bellwether.node.membership.ClusterMonitor;
import org.bellwether.raft.Raft;
import org.bellwether.storage.Storage;

/// Decides when a stalled disk is a reason for this node's clients to use another node.
final class DiskWatch {
    /// A large batch gets a further election timeout for each this many bytes.
    private static final long BYTES_PER_TIMEOUT = 8 << 20;

    private final ClusterConfig config;
    private final LogWriter logWriter;
    private final Storage storage;
    private final ClusterMonitor cluster;
    private long appliedIndex;
    private long syncedIndex;
    /// Counting heartbeats leaves out the time in which this process did not run.
    private long blockedHeartbeats;

    DiskWatch(ClusterConfig config, LogWriter logWriter, Storage storage, ClusterMonitor cluster) {
        this.config = config;
        this.logWriter = logWriter;
        this.storage = storage;
        this.cluster = cluster;
    }

    void onHeartbeat(Raft raft, long nowNanos) {
        boolean hasMoved = appliedIndex != storage.appliedIndex()
                || syncedIndex != raft.syncedIndex();
        appliedIndex = storage.appliedIndex();
        syncedIndex = raft.syncedIndex();
        boolean awaitsSync = !hasMoved && appliedIndex >= syncedIndex && !logWriter.isFull()
                && logWriter.unsyncedNanos(nowNanos) >= config.heartbeat().toNanos();
        blockedHeartbeats = awaitsSync && isLeaderAhead(raft) ? blockedHeartbeats + 1 : 0;
    }

    /// A leader reports only what it has synced, so it does not get ahead while all disks stall.
    private boolean isLeaderAhead(Raft raft) {
        return !raft.leads() && cluster.view(raft, null).members().stream().anyMatch(
                peer -> peer.member().id().equals(raft.leader())
                        && peer.appliedIndex() > appliedIndex);
    }

    /// Whether committed entries have waited for this follower's disk for an election timeout.
    boolean blocksEntries() {
        long timeouts = 1 + logWriter.batchBytes() / BYTES_PER_TIMEOUT;
        long blockedNanos = blockedHeartbeats * config.heartbeat().toNanos();
        return blockedNanos >= timeouts * config.electionTimeout().toNanos();
    }

    /// Whether the disk makes the node unready. A node that still serves gets half of the time
    /// after which it counts as down, and load balancers get the other half to move its clients.
    boolean isStalled(long nowNanos) {
        return blocksEntries() || !logWriter.isFull()
                && logWriter.unsyncedNanos(nowNanos) >= config.diskTimeout().toNanos() / 2;
    }
}
