package org.bellwether.node;

import org.bellwether.api.NodeId;
import org.bellwether.node.config.NodeSettings;
import org.bellwether.node.context.NodeContext;
import org.bellwether.raft.Raft;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.Transport;
import org.jspecify.annotations.Nullable;

/// Gives a leader more time while it holds large requests. They can cause a full garbage collection,
/// which takes longer than an election timeout on a slow CPU. An election would not help, because the
/// next leader gets the same requests.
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
    private @Nullable NodeId strained;
    private int ticksLeft;

    LeaderStrain(NodeSettings settings, NodeContext context, Transport transport) {
        this.self = settings.self();
        this.warningTicks = WARNING_TIMEOUTS
                * settings.cluster().ticks(settings.cluster().electionTimeout());
        this.context = context;
        this.transport = transport;
    }

    /// Called only under version 6 of the rules.
    void onHeartbeat(Raft raft) {
        if (!raft.leads() || !context.memory().holdsLargeRequests()) return;
        warnedBy(self);
        for (var member : raft.membership().members())
            if (!member.id().equals(self))
                context.send(member.id(), new PeerMessage.LeaderStrained());
    }

    void warnedBy(NodeId leader) {
        strained = leader;
        ticksLeft = warningTicks;
    }

    /// Called at each tick. Returns whether Raft must miss it.
    boolean skipsTick(Raft raft) {
        return ticksLeft > 0 && --ticksLeft % SLOWDOWN != 0 && strained != null
                && strained.equals(raft.leader()) && (raft.leads() || transport.isLinked(strained));
    }
}
