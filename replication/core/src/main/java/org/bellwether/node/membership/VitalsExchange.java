package org.bellwether.node.membership;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.bellwether.api.NodeId;
import org.bellwether.node.config.NodeSettings;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.log.RecentSyncs;
import org.bellwether.raft.Raft;
import org.bellwether.transport.PeerMessage.Ping;
import org.bellwether.transport.PeerMessage.Pong;
import org.bellwether.transport.PeerMessage.Vitals;

/// Measures this node's links, and collects the [Vitals] of its peers for the [Diagnosis]. Voters
/// ping each other, because the leader alone cannot tell its own slow link from a distant cluster.
/// The leader pings the learners too.
///
/// Round trips are counted in ticks. A busy loop ticks less often, so its own delays do not look
/// like those of the network. If it misses most ticks, it reports no round trip, because it would
/// seem nearer than the others.
final class VitalsExchange {
    /// Of an election timeout. That is three heartbeats, so an idle node pings as often as others.
    private static final int ROUND_PERCENT = 30;
    /// If the leader replicates this much in a round, its pings may queue behind the entries, as
    /// those of any other leader would.
    private static final long BULK_BYTES = 1 << 20;

    private final NodeId self;
    private final long tickNanos;
    private final long electionNanos;
    private final NodeContext context;
    private final RecentSyncs syncs;
    private final Diagnosis diagnosis;
    private final Throttling throttling;
    private final Map<NodeId, LastPong> pongs = new TreeMap<>();
    private Vitals own = Vitals.NONE;
    private long ticks;
    private long roundBeganTick;
    private long roundBeganNanos;
    private long bytesAppliedBefore;

    private record LastPong(long nanos, int roundTripTicks, Vitals vitals) {}

    VitalsExchange(NodeSettings settings, NodeContext context, RecentSyncs syncs,
            Diagnosis diagnosis, Throttling throttling, long nowNanos) {
        this.self = settings.self();
        this.tickNanos = settings.cluster().tick().toNanos();
        this.electionNanos = settings.cluster().electionTimeout().toNanos();
        this.roundBeganNanos = nowNanos;
        this.context = context;
        this.syncs = syncs;
        this.diagnosis = diagnosis;
        this.throttling = throttling;
    }

    void received(NodeId from, Ping ping) {
        context.send(from, new Pong(ping.tick(), own));
    }

    void received(NodeId from, Pong pong, long nowNanos) {
        // Such a pong answers an earlier process of this node.
        if (pong.tick() > ticks) return;
        int roundTrip = Math.clamp(ticks - pong.tick(), 0, Short.MAX_VALUE);
        pongs.put(from, new LastPong(nowNanos, roundTrip, pong.vitals()));
    }

    void onSleptTick() {
        ticks++;
    }

    /// @param bytesApplied size of all entries applied since the start of this process
    void onTick(Raft raft, long bytesApplied, long nowNanos) {
        ticks++;
        long roundNanos = nowNanos - roundBeganNanos;
        if (roundNanos < electionNanos * ROUND_PERCENT / 100) return;
        boolean missesTicks = 2 * (ticks - roundBeganTick) * tickNanos < roundNanos;
        roundBeganTick = ticks;
        roundBeganNanos = nowNanos;
        pongs.values().removeIf(pong -> nowNanos - pong.nanos > electionNanos);
        boolean sendsBulk = raft.leads() && (bytesApplied - bytesAppliedBefore >= BULK_BYTES
                || context.memory().holdsLargeRequests());
        bytesAppliedBefore = bytesApplied;
        var voters = raft.membership().voters();
        own = measure(voters, sendsBulk || missesTicks, nowNanos);
        var all = new TreeMap<NodeId, Vitals>();
        all.put(self, own);
        pongs.forEach((peer, pong) -> all.put(peer, pong.vitals));
        diagnosis.update(all, voters, nowNanos);
        if (!voters.contains(self)) return;
        for (var member : raft.membership().members()) {
            if (!member.id().equals(self) && (member.voter() || raft.leads()))
                context.send(member.id(), new Ping(ticks));
        }
    }

    private Vitals measure(List<NodeId> voters, boolean isBusy, long nowNanos) {
        int[] roundTrips = pongs.entrySet().stream().filter(each -> voters.contains(each.getKey()))
                .mapToInt(each -> each.getValue().roundTripTicks).sorted().toArray();
        int peersNeeded = voters.size() / 2;
        boolean hasRoundTrip = !isBusy && peersNeeded > 0 && roundTrips.length >= peersNeeded;
        int[] millis = syncs.sortedMillis(nowNanos);
        // Idleness is no evidence: it neither makes a disk slow, nor cures a slow one. Nor is
        // throttling, because the time of a sync includes the wait for the loop.
        boolean judgesDisk = syncs.nanosSinceLast(nowNanos) <= electionNanos * 3 / 2
                && !throttling.isThrottled() || diagnosis.has(self, Diagnosis.Symptom.SLOW_DISK);
        return new Vitals(voters.contains(self) ? roundTrips.length : Vitals.UNKNOWN,
                hasRoundTrip ? roundTrips[peersNeeded - 1] : Vitals.UNKNOWN,
                millis.length == 0 || !judgesDisk ? Vitals.UNKNOWN : millis[0],
                millis.length == 0 ? Vitals.UNKNOWN : millis[millis.length / 2]);
    }
}
