package org.bellwether.node;

import org.bellwether.api.NodeId;
import org.bellwether.node.config.NodeSettings;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.membership.Throttling;
import org.bellwether.raft.Raft;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.Transport;
import org.jspecify.annotations.Nullable;

/// Gives a leader more time while it holds large requests. They can cause a full garbage collection,
/// which takes longer than an election timeout on a slow CPU. An election would not help, because the
/// next leader gets the same requests. The same holds while the leader, or a follower that it needs
/// for a quorum, is [throttled][Throttling]: with a quarter of a core, each pause is four times as
/// long.
///
/// The leader warns its followers at each heartbeat, and they skip ticks for a while. So does the leader,
/// because its followers replay the same writes. Read leases stay safe: they end by the real clock, and
/// a slow follower only withholds its vote for longer. A crash closes the link, which ends the wait.
final class LeaderStrain {
    private static final int SLOWDOWN = 3;
    /// In election timeouts. It covers the longest wait for the leader.
    private static final int WARNING_TIMEOUTS = 2 * SLOWDOWN;

    private final NodeId self;
    private final int warningTicks;
    private final NodeContext context;
    private final Transport transport;
    private final Throttling throttling;
    private final int heartbeatTicks;
    private long ticksSinceWarning;
    private @Nullable NodeId strained;
    private int ticksLeft;
    /// Excludes missed ticks, because regular pauses could otherwise hide each tick that counts.
    private long slowedTicks;
    private long uncountedTicks;

    LeaderStrain(NodeSettings settings, NodeContext context, Transport transport,
            Throttling throttling) {
        this.self = settings.self();
        this.warningTicks = WARNING_TIMEOUTS
                * settings.cluster().ticks(settings.cluster().electionTimeout());
        this.context = context;
        this.transport = transport;
        this.throttling = throttling;
        this.heartbeatTicks = settings.cluster().ticks(settings.cluster().heartbeat());
    }

    void onHeartbeat(Raft raft) {
        if (raft.leads() && (context.memory().holdsLargeRequests() || needsThrottledVoter(raft)))
            warnFollowers(raft);
    }

    /// Warns of throttling. It counts missed ticks too, because [#onHeartbeat] is late on such a
    /// node.
    void onTick(Raft raft) {
        if (ticksLeft > 0 || throttling.isThrottled()) uncountedTicks += throttling.missedTicks();
        ticksLeft = Math.max(0, ticksLeft - throttling.missedTicks());
        ticksSinceWarning += 1L + throttling.missedTicks();
        var leader = raft.leader();
        if (!throttling.isThrottled() || ticksSinceWarning < heartbeatTicks || leader == null)
            return;
        ticksSinceWarning = 0;
        if (raft.leads())
            warnFollowers(raft);
        else
            context.send(leader, new PeerMessage.Strained());
    }

    private boolean needsThrottledVoter(Raft raft) {
        var voters = raft.membership().voters();
        int linked = 0;
        int throttled = 0;
        for (var voter : voters) {
            if (!voter.equals(self) && !transport.isLinked(voter)) continue;
            linked++;
            if (throttling.hasWarnedWithin(voter, 1)) throttled++;
        }
        return 2 * linked > voters.size() && 2 * (linked - throttled) <= voters.size();
    }

    private void warnFollowers(Raft raft) {
        slowDownFor(self);
        for (var member : raft.membership().members())
            if (!member.id().equals(self))
                context.send(member.id(), new PeerMessage.Strained());
    }

    void warnedBy(Raft raft, NodeId peer) {
        // Only a follower's warning proves that its sender is throttled. A leader that has handed
        // over repeats it as a follower.
        if (raft.leads()) throttling.warnedBy(peer);
        if (peer.equals(raft.leader())) slowDownFor(peer);
    }

    private void slowDownFor(NodeId leader) {
        strained = leader;
        ticksLeft = warningTicks;
    }

    /// Called at each tick. Returns whether Raft must miss it.
    boolean skipsTick(Raft raft) {
        if (ticksLeft == 0) return false;
        ticksLeft--;
        boolean skips = ++slowedTicks % SLOWDOWN != 0 && strained != null
                && strained.equals(raft.leader()) && (raft.leads() || transport.isLinked(strained));
        if (skips) uncountedTicks++;
        return skips;
    }

    /// Returns by how many ticks strain and throttling have put off an election since the last call.
    long takeUncountedTicks() {
        long ticks = uncountedTicks;
        uncountedTicks = 0;
        return ticks;
    }
}
