package org.bellwether.node;

import java.time.Duration;
import java.util.Objects;
import org.bellwether.api.ClusterView;
import org.bellwether.raft.Raft;
import org.jspecify.annotations.Nullable;

/// Measures for how long this node has seen no progress of a quorum. That times the requests of
/// [patient callers][PatientCaller], so load alone makes none of them fail (ADR 4).
///
/// To apply an entry is progress. So is a leader that a majority confirms, because a script or a
/// large entry can take longer than a timeout. That does not hold while entries wait for a disk
/// that is slow or full, or once the same work has waited for the longest timeout.
///
/// A request must outlast an election, so the time that Raft leaves out for [LeaderStrain] does not
/// count here either, up to a limit.
final class QuorumProgress {

    private static final int EXCUSED_ELECTION_TIMEOUTS_MAX = 10;
    private final NodeWiring node;
    private final NodeParts parts;
    private final long tickNanos;
    private final long excusedNanosMax;
    private final long stuckNanosMax;
    private long checkedNanos;
    private long appliedIndex;
    private long blockedWrite;
    private @Nullable Long freshAsOfNanos;
    /// For how long the same entry or write has been the next one.
    private long stuckNanos;
    private long stalledNanos;
    /// Left out of [#stalledNanos].
    private long excusedNanos;

    QuorumProgress(NodeParts parts, NodeWiring node) {
        this.parts = parts;
        this.node = node;
        var election = parts.settings().cluster().electionTimeout();
        this.tickNanos = parts.settings().cluster().tick().toNanos();
        this.excusedNanosMax = EXCUSED_ELECTION_TIMEOUTS_MAX * election.toNanos();
        // A pause of this process says little about the quorum.
        node.pauses.listen(election, pause -> checkedNanos += pause - election.toNanos());
        this.stuckNanosMax = Duration.ofMillis(parts.settings().limits().timeoutMillisMax())
                .toNanos();
    }

    /// The replay of the log before this moment is no stall.
    void start(long nowNanos) {
        checkedNanos = nowNanos;
    }

    /// Returns the time as of the last heartbeat.
    long stalledNanos() {
        return stalledNanos;
    }

    void onHeartbeat(Raft raft, long nowNanos, long uncountedTicks) {
        long elapsedNanos = Math.max(0, nowNanos - checkedNanos);
        long applied = parts.state().storage().appliedIndex();
        long blocked = node.writes.blockedWrite();
        var freshAsOf = node.reads.freshAsOfNanos();

        boolean hasApplied = applied != appliedIndex;
        boolean hasWork = applied < raft.last().index()
                || (blocked != 0 && blocked == blockedWrite);
        stuckNanos = hasWork && !hasApplied ? stuckNanos + elapsedNanos : 0;
        boolean isConfirmed = !Objects.equals(freshAsOf, freshAsOfNanos);
        boolean progresses = reachesLeader(raft)
                && (hasApplied || isWorking(raft, applied, isConfirmed));
        long excused = Math.min(Math.min(uncountedTicks * tickNanos, elapsedNanos),
                excusedNanosMax - excusedNanos);
        excusedNanos = progresses ? 0 : excusedNanos + excused;
        stalledNanos = progresses ? 0 : stalledNanos + elapsedNanos - excused;

        checkedNanos = nowNanos;
        appliedIndex = applied;
        blockedWrite = blocked;
        freshAsOfNanos = freshAsOf;
    }

    private boolean reachesLeader(Raft raft) {
        var leader = raft.leader();
        return leader != null && (raft.leads() || parts.transport().isLinked(leader))
                && (node.context.tablesAreTrusted() || node.context.tablesAreCatchingUp());
    }

    private boolean isWorking(Raft raft, long applied, boolean isConfirmed) {
        if (stuckNanos >= stuckNanosMax) return false;
        // No read is confirmed before this node has applied what is committed.
        if (applied < raft.commitIndex())
            return !node.disk.blocksEntries() && !parts.state().storage().isFull();
        return isConfirmed && (applied >= raft.last().index() || hasQuorumOfDisks(raft));
    }

    private boolean hasQuorumOfDisks(Raft raft) {
        var voters = node.cluster.view(raft, null).members().stream()
                .filter(peer -> peer.member().voter()).toList();
        long healthy = voters.stream().filter(peer -> peer.isUp()
                && !peer.troubles().contains(ClusterView.Trouble.SLOW_DISK)
                && !peer.troubles().contains(ClusterView.Trouble.DISK_FULL)).count();
        return healthy > voters.size() / 2;
    }
}
