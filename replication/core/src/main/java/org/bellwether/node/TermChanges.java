package org.bellwether.node;

import java.time.Duration;
import java.util.function.Consumer;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.node.config.NodeSettings;
import org.bellwether.node.context.EventLog;
import org.bellwether.node.context.LocalState;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.context.Platform;
import org.bellwether.node.membership.ClusterMonitor;
import org.bellwether.node.membership.LeaderTerm;
import org.bellwether.node.membership.Leadership;
import org.bellwether.node.membership.MembershipChanges;
import org.bellwether.node.membership.PendingTransfers;
import org.bellwether.node.membership.VoterRules;
import org.bellwether.node.requests.PendingCall;
import org.bellwether.node.time.ClusterTime;
import org.bellwether.node.time.ExpiredRows;
import org.bellwether.node.time.MachineUpgrade;
import org.bellwether.node.writes.Writes;
import org.bellwether.raft.Raft;
import org.jspecify.annotations.Nullable;

/// Tells the parts of the node when the leader or the term changes. It creates a [LeaderTerm] when
/// this node wins an election, and drops it when the node steps down, so that no duty of a leader
/// outlives its term.
final class TermChanges {
    private static final Duration NOTE_TIMEOUT = Duration.ofSeconds(10);

    private final NodeSettings settings;
    private final Platform platform;
    private final LocalState state;
    private final NodeContext context;
    private final EventLog events;
    private final ClusterTime time;
    private final ExpiredRows expired;
    private final ClusterMonitor cluster;
    private final Writes writes;
    private final VoterRules voterRules;
    private final Leadership leadership;
    private @Nullable LeaderTerm leading;

    TermChanges(NodeSettings settings, Platform platform, LocalState state, NodeContext context,
            EventLog events, ClusterTime time, ExpiredRows expired, ClusterMonitor cluster,
            Writes writes, VoterRules voterRules) {
        this.voterRules = voterRules;
        this.settings = settings;
        this.platform = platform;
        this.state = state;
        this.context = context;
        this.events = events;
        this.time = time;
        this.expired = expired;
        this.cluster = cluster;
        this.writes = writes;
        this.leadership = new Leadership(settings.self(), state.storage(), context, events, cluster,
                this::changed);
    }

    /// Returns null unless this node leads.
    @Nullable
    LeaderTerm leading() {
        return leading;
    }

    /// Checks whether the event that Raft has just handled has changed the leader or the term.
    void afterEvent(Raft raft) {
        leadership.update(raft);
        // Writes wait for the upgrade, so it cannot wait for the next heartbeat. It gets a task of
        // its own, because it gives Raft another event.
        if (leading != null && leading.isUpgradeUrgent())
            platform.loop().execute(this::upgradeMachine);
    }

    private void upgradeMachine() {
        var raft = context.raft();
        if (leading != null && raft != null) leading.upgradeMachine(raft);
    }

    private void changed(Raft raft) {
        leading = raft.leads()
                ? new LeaderTerm(leadership,
                        new MembershipChanges(settings, platform.ids(), state.storage(), context,
                                events, voterRules, writes::membershipProposed),
                        new MachineUpgrade(settings, raft, state.machine(), time, context,
                                (note, answered) -> writes.addOwn(note, NOTE_TIMEOUT, answered)),
                        time,
                        expired)
                : null;
        writes.leaderChanged(raft, leading);
        cluster.leaderChanged(raft);
    }

    /// See [Leadership#handOver(NodeId, long, Consumer)].
    void handOver(@Nullable NodeId to, long deadlineNanos, Consumer<PendingTransfers.End> done) {
        leadership.handOver(to, deadlineNanos, done);
    }

    /// Notes the newest cluster version that a peer supports.
    void reported(NodeId from, int machineVersionMax) {
        if (leading != null) leading.reported(from, machineVersionMax);
    }

    void disconnected(NodeId peer) {
        if (leading != null) leading.disconnected(peer);
    }

    void onTick(Raft raft) {
        if (leading != null) leading.onTick(raft);
    }

    void onHeartbeat(Raft raft, long nowNanos) {
        leadership.onHeartbeat(raft, nowNanos);
        if (leading != null) leading.onHeartbeat(raft, nowNanos);
    }

    void stopBesideOlderRelease(Raft raft, long nowNanos) {
        if (leading != null) leading.stopBesideOlderRelease(raft, nowNanos);
    }

    /// Answers the callers of membership changes and transfers, because the node stops.
    void close(Outcome outcome) {
        if (leading != null) PendingCall.answerAll(leading.end(), outcome);
        leading = null;
        leadership.close();
    }
}
