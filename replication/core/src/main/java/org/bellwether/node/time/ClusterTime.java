package org.bellwether.node.time;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.api.NodeId;
import org.bellwether.machine.Machine;
import org.bellwether.machine.Payload;
import org.bellwether.machine.keyspace.HistoryRetention;
import org.bellwether.node.config.NodeSettings;
import org.bellwether.node.context.LocalState;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.loop.Loop;
import org.bellwether.node.scans.FlushedKeys;
import org.bellwether.node.state.StateMaintenance;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Raft;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.RowStorage;
import org.bellwether.storage.Stamp;
import org.bellwether.transport.PeerMessage;
import org.jspecify.annotations.Nullable;

/// The cluster's clocks, which the log carries: the leader stamps every entry of commands.
///
/// The leader also appends an entry when keys expire, so that they are absent on time even without writes. That
/// entry names the keys whose rows go, at most [Limits#DUE_KEYS_MAX]. If very many keys expire together, all
/// are absent at once, and their rows go in several entries ([ExpiryPace]). An entry without keys sets the date after the leader's
/// wall clock was set.
public final class ClusterTime {
    private final RowStorage storage;
    private final Machine machine;
    private final NodeContext context;
    private final Loop loop;
    private final Limits limits;
    private final ClusterClock clock;
    private final UpgradeAnnouncement announcement;
    private final FlushedKeys flushedKeys;
    private long lastAppliedTerm;
    /// The last term whose leader's time this node knows.
    private long knownTerm;

    public ClusterTime(NodeSettings settings, Loop loop, LongSupplier wallMillis, LocalState state,
            NodeContext context, StateMaintenance maintenance) {
        this.flushedKeys = maintenance.flushedKeys();
        this.storage = state.storage();
        this.machine = state.machine();
        this.context = context;
        this.loop = loop;
        this.limits = settings.limits();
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

    /// Appends an entry that removes expired keys and the rows that `FLUSHDB` has left, if there are any. Called by the leader at each tick.
    public void removeExpired(Raft raft, ExpiryPace pace) {
        pace.tick(raft.last().index());
        long keys = storage.metadata().keys();
        if (!isSet(raft) || storage.appliedIndex() < pace.removalIndex()
                || !context.tablesAreTrusted() || !pace.isDue(keys)) {
            return;
        }
        var now = stamp();
        var applied = storage.metadata().stamp();
        var expired = machine.unreadable().expiredKeys(storage,
                machine.catalog().expiryClocks(latest(now, applied)),
                Limits.DUE_KEYS_MAX);
        if (machine.catalog().flushedKeys(keys) > 0) {
            expired = new ArrayList<>(expired);
            expired.addAll(flushedKeys.take(Limits.DUE_KEYS_MAX - expired.size()));
        }
        boolean isDue = !expired.isEmpty() || now.differsInDate(applied)
                || machine.catalog().hasGarbage()
                || new HistoryRetention(machine.catalog(), now).isDue();
        if (isDue && context.proposeRemoval(now, fittingInEntry(expired)))
            pace.removed(raft.last().index(), expired.size() == Limits.DUE_KEYS_MAX, keys);
    }

    /// Returns whether [#removeExpired] will find rows within this time.
    public boolean hasRemovalsWithin(Duration time) {
        var now = stamp();
        var then = new Stamp(now.elapsedMillis() + time.toMillis(),
                now.hasDate() ? now.dateMillis() + time.toMillis() : 0);
        var catalog = machine.catalog();
        return catalog.flushedKeys(storage.metadata().keys()) > 0
                || !machine.unreadable().expiredKeys(storage, catalog.expiryClocks(then), 1)
                        .isEmpty();
    }

    /// If the date goes back, all rows must go that have expired before.
    private static Stamp latest(Stamp now, Stamp applied) {
        return now.dateMillis() >= applied.dateMillis()
                ? now
                : new Stamp(now.elapsedMillis(), applied.dateMillis());
    }

    private List<Bytes> fittingInEntry(List<Bytes> keys) {
        var fitting = new ArrayList<Bytes>(keys.size());
        long bytes = Payload.HEADER_BYTES;
        for (var key : keys) {
            bytes += Payload.KEY_HEADER_BYTES + key.length();
            if (bytes > limits.entryBytesMax()) break;
            fitting.add(key);
        }
        return fitting;
    }
}
