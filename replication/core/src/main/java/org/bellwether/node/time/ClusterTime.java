package org.bellwether.node.time;

import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.bellwether.api.NodeId;
import org.bellwether.machine.Machine;
import org.bellwether.machine.Payload;
import org.bellwether.node.config.NodeSettings;
import org.bellwether.node.context.LocalState;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.context.Platform;
import org.bellwether.node.loop.Loop;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Raft;
import org.bellwether.storage.RowStorage;
import org.bellwether.storage.Stamp;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.Transport;

/// The cluster's clocks, which the log carries: the leader stamps every entry of commands.
public final class ClusterTime {

    private final NodeId self;
    private final RowStorage storage;
    private final Machine machine;
    private final NodeContext context;
    private final Loop loop;
    private final WallClockExchange wallClocks;
    private final ClusterClock clock;
    private final ClockReports reports = new ClockReports();
    private long lastAppliedTerm;
    /// The last term whose leader's time this node knows.
    private long knownTerm = -1;
    /// Whether this process has heard a leader's time, or has told its own.
    private boolean hasSharedTime;
    private Stamp logged = Stamp.NONE;
    /// Counted since the last entry of another leader, and not reported yet.
    private long downtimeMillis;

    /// @param hasEntryUnderWay whether this leader has begun an entry that is not applied yet
    public ClusterTime(NodeSettings settings, Platform platform, LocalState state,
            Transport transport, NodeContext context, BooleanSupplier hasEntryUnderWay) {
        this.self = settings.self();
        this.storage = state.storage();
        this.machine = state.machine();
        this.context = context;
        this.loop = platform.loop();
        this.wallClocks = new WallClockExchange(self, platform, transport, context);
        this.clock = new ClusterClock(hasEntryUnderWay);
    }

    public WallClockExchange wallClocks() {
        return wallClocks;
    }

    public ClockReports reports() {
        return reports;
    }

    /// Returns the time now. A follower shows a step of the date once the log has it.
    public Stamp now() {
        var raft = context.raft();
        return clock.hasGap() || raft != null && raft.leads()
                ? stamp()
                : clock.now(loop.nanoTime(), wallClocks.ownMillis());
    }

    /// Returns the time for the next entry of this leader.
    public Stamp stamp() {
        long nanos = loop.nanoTime();
        long wall = wallClocks.ownMillis();
        var majority = wallClocks.majority(nanos, wall);
        long before = clock.hasGap() ? clock.now(nanos, wall).elapsedMillis() : Long.MAX_VALUE;
        var stamp = clock.decide(nanos, wall, majority);
        downtimeMillis += Math.max(0, stamp.elapsedMillis() - before);
        return stamp;
    }

    /// Returns the time for a marker that raises the version. The first one must bring a date.
    Stamp stampWithDate() {
        var now = stamp();
        return now.hasDate() ? now : new Stamp(now.elapsedMillis(), wallClocks.ownMillis());
    }

    /// Only a leader sends a status, and that may arrive before Raft knows the leader.
    public void received(Raft raft, PeerMessage.OfNodes message) {
        if (message instanceof PeerMessage.StatusBroadcast status
                && status.term() >= Math.max(raft.term(), knownTerm)
                && status.elapsedMillis() > 0) {
            clock.heard(status.elapsedMillis(), loop.nanoTime());
            knownTerm = status.term();
            hasSharedTime = true;
            downtimeMillis = 0;
        }
    }

    public void onHeartbeat(Raft raft, long nowNanos) {
        wallClocks.onHeartbeat(raft, nowNanos);
        var date = stamp();
        if (raft.leads() && isSet(raft)) {
            reports.downtimeCounted(downtimeMillis);
            downtimeMillis = 0;
        }
        var offsets = new TreeMap<NodeId, Long>();
        if (date.hasDate() && raft.leader() != null) {
            for (var member : raft.membership().members()) {
                var its = wallClocks.of(member.id(), nowNanos);
                if (its != null) offsets.put(member.id(), its.distanceFrom(date.dateMillis()));
            }
        }
        reports.update(raft.membership(), self, offsets, nowNanos);
    }

    /// Returns what the leader tells the other nodes; see [PeerMessage.StatusBroadcast].
    public long elapsedMillis() {
        var now = stamp();
        return now.hasDate() ? now.elapsedMillis() : 0;
    }

    /// Returns true once, when the first leader since the start has a time to tell. That cannot
    /// wait for a heartbeat: a follower that has never heard a leader's time would take a step of
    /// all wall clocks for downtime.
    public boolean takeFirstReport(Raft raft) {
        if (hasSharedTime || !raft.leads() || !isSet(raft) || machine.isBelowFloor()) return false;
        hasSharedTime = true;
        return true;
    }

    /// Whether this leader's clock is set by the last entry of the leader before. Without that the clock may be
    /// ahead, and keys would expire too early. After an election it takes one round trip.
    public boolean isSet(Raft raft) {
        return lastAppliedTerm == raft.term();
    }

    /// The tables were opened or replaced.
    ///
    /// @param term of the last entry that they include
    public void tablesReplaced(long term) {
        lastAppliedTerm = term;
        follow(term);
    }

    public void applied(Entry entry) {
        lastAppliedTerm = entry.term();
        if (entry.kind() != Entry.Kind.COMMANDS || Payload.isUpgrade(entry.payload()))
            wallClocks.clusterChanged();
        // A leader applies the empty entry of its term before any write.
        machine.onDeadline(clock.hasGap() && isOwn(entry) ? clock::deadlineSet : null);
        if (entry.kind() != Entry.Kind.COMMANDS || !Payload.hasClusterTime(entry.payload())) return;
        if (isOwn(entry)) {
            knownTerm = entry.term();
            reports.dateLogged(logged, storage.metadata().stamp());
        }
        follow(entry.term());
    }

    private boolean isOwn(Entry entry) {
        var raft = context.raft();
        return raft != null && raft.leads() && raft.term() == entry.term();
    }

    /// The tables have the stamp of an entry of this term.
    private void follow(long term) {
        logged = storage.metadata().stamp();
        if (term > knownTerm) {
            clock.continueFrom(logged, loop.nanoTime());
            downtimeMillis = 0;
        } else {
            clock.applied(logged, loop.nanoTime());
        }
    }
}
