package org.bellwether.node.membership;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.bellwether.api.ClusterView;
import org.bellwether.api.NodeId;
import org.bellwether.node.integrity.PeerIntegrity;
import org.bellwether.raft.Raft;
import org.bellwether.transport.PeerMessage.MajorityChecksum;
import org.bellwether.transport.PeerMessage.NodeStatus;
import org.bellwether.transport.PeerMessage.StatusBroadcast;
import org.jspecify.annotations.Nullable;

/// Builds the [ClusterView] from the membership and the condition of the nodes. The leader observes the other
/// nodes and broadcasts the result; the others observe the leader.
final class ClusterViewBuilder {
    /// A leader has heard from every working follower within this time.
    private static final Duration ANSWER_MAX = Duration.ofSeconds(2);

    private final NodeId self;
    private final Duration tick;
    private final MembershipLinks links;
    private final CatchUpMonitor catchUpMonitor;
    private final NodeHealth health;
    private final PeerIntegrity integrity;
    /// The leader's latest broadcast.
    private @Nullable StatusBroadcast status;
    private long statusNanos;
    /// The term of the latest broadcast, and the time of the first one in it.
    private long statusTerm;
    private long statusTermNanos;
    private final Map<NodeId, Long> heardNanos = new TreeMap<>();
    private final CaughtUpTimes caughtUpTimes = new CaughtUpTimes();

    ClusterViewBuilder(NodeId self, Duration tick, MembershipLinks links,
            CatchUpMonitor catchUpMonitor, NodeHealth health, PeerIntegrity integrity) {
        this.self = self;
        this.tick = tick;
        this.links = links;
        this.catchUpMonitor = catchUpMonitor;
        this.health = health;
        this.integrity = integrity;
    }

    void heard(NodeId peer, long nowNanos) {
        heardNanos.put(peer, nowNanos);
    }

    /// Returns the time since the last message from this peer, or [Long#MAX_VALUE] nanoseconds if there was none.
    Duration silence(NodeId peer, long nowNanos) {
        var heard = heardNanos.get(peer);
        return Duration.ofNanos(heard == null ? Long.MAX_VALUE : nowNanos - heard);
    }

    void received(StatusBroadcast latest, long nowNanos) {
        status = latest;
        statusNanos = nowNanos;
        onBroadcast(latest, nowNanos);
    }

    private void onBroadcast(StatusBroadcast latest, long nowNanos) {
        caughtUpTimes.update(latest, nowNanos);
        if (latest.term() != statusTerm) statusTermNanos = nowNanos;
        statusTerm = latest.term();
    }

    /// Whether a leader of this term has sent a status.
    boolean hasStatusOfTerm(long term) {
        return status != null && status.term() == term;
    }

    /// Collects what a leader broadcasts.
    ///
    /// @param elapsedMillis see [StatusBroadcast]
    StatusBroadcast collect(Raft raft, long applied, @Nullable MajorityChecksum checksum,
            long elapsedMillis, long nowNanos) {
        var collected = statusOf(raft, applied, checksum, elapsedMillis, nowNanos);
        onBroadcast(collected, nowNanos);
        return collected;
    }

    private StatusBroadcast statusOf(Raft raft, long applied, @Nullable MajorityChecksum checksum,
            long elapsedMillis, long nowNanos) {
        var nodes = new ArrayList<NodeStatus>();
        for (var member : raft.membership().members()) {
            var report = raft.report(member.id());
            if (member.id().equals(self)) {
                nodes.add(new NodeStatus(self, applied, 0, null));
            } else if (report != null) {
                nodes.add(new NodeStatus(member.id(), report.appliedIndex(),
                        report.heardEver()
                                ? silentMillis(member.id(), report.silentTicks(), nowNanos)
                                : -1,
                        catchUpMonitor.catchUpOf(member.id())));
            }
        }
        return new StatusBroadcast(raft.term(), raft.commitIndex(), nodes, checksum,
                elapsedMillis);
    }

    /// A leader that lacks CPU time skips ticks, so they alone would hide a node that hangs.
    private long silentMillis(NodeId peer, long silentTicks, long nowNanos) {
        return Math.max(silentTicks * tick.toMillis(),
                (nowNanos - heardNanos.getOrDefault(peer, nowNanos)) / 1_000_000);
    }

    /// @param undecided     whether the voters' tables differ, and no majority agrees
    /// @param caughtUpNanos when this node was last known to have caught up with a leader; null if never
    ClusterView view(Raft raft, long applied, boolean undecided, @Nullable Long caughtUpNanos,
            long nowNanos) {
        var latest = raft.leads() ? statusOf(raft, applied, null, 0, nowNanos) : status;
        long ageMillis = raft.leads() || latest == null ? 0 : (nowNanos - statusNanos) / 1_000_000;
        long commit = Math.max(raft.commitIndex(), latest == null ? 0 : latest.commitIndex());
        boolean isStatusSettled = statusTerm == raft.term() && ageMillis < ANSWER_MAX.toMillis() / 2
                && nowNanos - statusTermNanos >= ANSWER_MAX.toNanos();
        var peers = new ArrayList<ClusterView.Peer>();
        for (var member : links.members(raft.membership())) {
            var its = find(latest, member.id());
            long itsApplied = member.id().equals(self)
                    ? applied
                    : its == null ? 0 : its.appliedIndex();
            long lag = Math.max(0, commit - itsApplied);
            var itsHealth = health.healthOf(member.id());
            peers.add(new ClusterView.Peer(member, itsApplied, lag,
                    lag == 0 ? 0 : itsHealth == null ? -1 : itsHealth.lagBytes(),
                    sinceCaughtUp(raft, member.id(), lag, caughtUpNanos, nowNanos),
                    sinceHeard(member.id(), its, isStatusSettled, ageMillis, nowNanos),
                    its == null ? null : its.catchUp(),
                    itsHealth == null
                            ? EnumSet.noneOf(ClusterView.Trouble.class)
                            : itsHealth.troubles(),
                    itsHealth == null
                            ? EnumSet.noneOf(ClusterView.LinkTrouble.class)
                            : itsHealth.linkTroubles()));
        }
        return new ClusterView(raft.membership().cluster(), raft.term(), raft.leader(),
                raft.membership().votersTarget(), raft.membership().leaseReads(),
                List.copyOf(peers), Duration.ofMillis(ageMillis),
                warnings(raft, peers, undecided));
    }

    private List<String> warnings(Raft raft, List<ClusterView.Peer> peers,
            boolean undecided) {
        var warnings = new ArrayList<String>();
        if (raft.leader() == null)
            warnings.add("no leader is known here: writes and linearizable reads wait for one");
        long voters = peers.stream().filter(peer -> peer.member().voter()).count();
        if (voters == 2) {
            warnings.add("2 voters: the loss of either stops writes");
        } else if (voters % 2 == 0) {
            warnings.add(voters + " voters survive the loss of no more nodes than " + (voters - 1)
                    + " do");
        }
        warnings.addAll(
                PlacementWarnings.of(peers.stream().map(ClusterView.Peer::member).toList()));
        if (undecided)
            warnings.add("the voters' data differs, and no majority agrees:"
                    + " see `bell events` and `bell verify`");
        for (var peer : peers) {
            // In the order of the enum, because the order of the set may differ.
            for (var trouble : ClusterView.Trouble.values()) {
                if (peer.troubles().contains(trouble))
                    warnings.add(peer.member().name() + ": " + trouble.text());
            }
            peer.linkTroubles().stream().sorted()
                    .forEach(trouble -> warnings.add(peer.member().name() + ": " + trouble.text()));
            var known = integrity.of(peer.member().id());
            if (known != null)
                known.warnings().forEach(text -> warnings.add(peer.member().name() + ": " + text));
            var seen = health.healthOf(peer.member().id());
            if (seen != null && seen.hasWaitingClients() && raft.leader() != null)
                warnings.add(
                        peer.member().name() + ": its Redis clients wait for admission, because the"
                                + " cluster is busy; see CLIENT LIST, and each node's SLOWLOG GET");
        }
        return List.copyOf(warnings);
    }

    /// Only a leader knows what is committed now. Other nodes know what was committed at the leader's last message.
    private @Nullable Duration sinceCaughtUp(Raft raft, NodeId id, long lag,
            @Nullable Long caughtUpNanos, long nowNanos) {
        if (lag == 0 && raft.leads()) return Duration.ZERO;
        var last = id.equals(self) && !raft.leads()
                ? caughtUpNanos
                : caughtUpTimes.lastCaughtUpNanos(id);
        return last == null ? null : Duration.ofNanos(nowNanos - last);
    }

    /// Returns the time since this node or the leader last received something from the node. A node
    /// that does not answer the leader stores nothing, so its other messages do not count.
    ///
    /// @param isStatusSettled whether the status is recent, and its leader has had time to hear all
    private @Nullable Duration sinceHeard(NodeId id, @Nullable NodeStatus its,
            boolean isStatusSettled, long ageMillis, long nowNanos) {
        if (id.equals(self)) return Duration.ZERO;
        var heard = heardNanos.get(id);
        var here = heard == null ? null : Duration.ofNanos(nowNanos - heard);
        var byLeader = its == null || its.sinceMillis() < 0
                ? null
                : Duration.ofMillis(its.sinceMillis() + ageMillis);
        boolean ignoresLeader = isStatusSettled && its != null
                && (its.sinceMillis() < 0 || its.sinceMillis() >= ANSWER_MAX.toMillis());
        if (here == null || ignoresLeader) return byLeader;
        return byLeader == null || here.compareTo(byLeader) < 0 ? here : byLeader;
    }

    private static @Nullable NodeStatus find(@Nullable StatusBroadcast status, NodeId id) {
        if (status == null) return null;
        for (var node : status.nodes()) {
            if (node.node().equals(id)) return node;
        }
        return null;
    }
}
