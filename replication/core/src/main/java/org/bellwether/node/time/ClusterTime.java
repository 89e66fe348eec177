package org.bellwether.node.time;

import java.time.Instant;
import java.util.function.LongSupplier;
import org.bellwether.api.NodeId;
import org.bellwether.machine.Machine;
import org.bellwether.machine.Payload;
import org.bellwether.node.config.NodeSettings;
import org.bellwether.node.context.LocalState;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.loop.Loop;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Raft;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.RowStorage;
import org.bellwether.storage.Stamp;
import org.bellwether.transport.PeerMessage;
import org.jspecify.annotations.Nullable;

/// The cluster's clocks, which the log carries: the leader stamps every entry of commands.
public final class ClusterTime {
    private final RowStorage storage;
    private final Machine machine;
    private final NodeContext context;
    private final Loop loop;
    
    private final ClusterClock clock;
    private final UpgradeAnnouncement announcement;
    
    private long lastAppliedTerm;
    /// The last term whose leader's time this node knows.
    private long knownTerm;

    public ClusterTime(NodeSettings settings, Loop loop, LongSupplier wallMillis, LocalState state,
            NodeContext context) {
        
        this.storage = state.storage();
        this.machine = state.machine();
        this.context = context;
        this.loop = loop;
        
        this.announcement = new UpgradeAnnouncement(settings.maintenance());
        this.clock = new ClusterClock(wallMillis);
    }

    /// Returns the time now.
    public Stamp now() {
        var raft = context.raft();
        return raft != null && raft.leads() ? stamp() : clock.now(loop.nanoTime());
    }

    /// Returns the time for the next entry of this leader.
    public Stamp stamp() {
        return clock.stamp(loop.nanoTime());
    }

    /// Returns the time for the entry that puts a version of the state machine's rules into effect.
    Stamp stampOf(int version) {
        return version < CommitMetadata.DATES_VERSION ? stamp() : clock.firstDate(loop.nanoTime());
    }

    public void received(Raft raft, NodeId from, PeerMessage.OfNodes message) {
        if (from.equals(raft.leader()) && message instanceof PeerMessage.StatusBroadcast status
                && status.elapsedMillis() > 0) {
            clock.heard(status.elapsedMillis(), loop.nanoTime());
            knownTerm = raft.term();
        }
    }

    /// Returns what the leader tells the other nodes; see [PeerMessage.StatusBroadcast].
    public long elapsedMillis() {
        var now = stamp();
        return now.hasDate() ? now.elapsedMillis() : 0;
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
        // A replica's snapshot may skip the entry that withdrew the announcement.
        var raft = context.raft();
        if (raft == null || !raft.leads()) announcement.withdraw();
        lastAppliedTerm = term;
        clock.applied(storage.metadata().stamp(), false, loop.nanoTime());
    }

    public void applied(Entry entry) {
        enterTermOf(entry);
        if (entry.kind() != Entry.Kind.COMMANDS || !Payload.hasClusterTime(entry.payload())) return;
        var raft = context.raft();
        boolean own = raft != null && raft.leads() && raft.term() == lastAppliedTerm;
        clock.applied(storage.metadata().stamp(), own, loop.nanoTime());
        if (own) knownTerm = entry.term();
        if (entry.term() > knownTerm) clock.limitByLastEntry(loop.nanoTime());
    }

    /// An announcement ends with its term. After a restart, any entry can be the first of its term.
    private void enterTermOf(Entry entry) {
        if (entry.term() > lastAppliedTerm) announcement.withdraw();
        lastAppliedTerm = entry.term();
    }

    /// A marker was applied that makes or withdraws the [UpgradeAnnouncement].
    public void announcementApplied(Entry entry) {
        enterTermOf(entry);
        var marker = entry.payload();
        if (Payload.versionOf(marker) < machine.version()) {
            announcement.withdraw();
        } else {
            announcement.make(Payload.elapsedMillis(marker));
        }
    }

    UpgradeAnnouncement announcement() {
        return announcement;
    }

    /// Returns when newer rules of the state machine come into effect by themselves; null if that is not known.
    public @Nullable Instant upgradeEnd() {
        return announcement.end(now());
    }
}
