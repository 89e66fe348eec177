package org.bellwether.node.checksums;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.bellwether.api.ClusterEvent.Kind;
import org.bellwether.api.NodeId;
import org.bellwether.machine.Machine;
import org.bellwether.machine.Payload;
import org.bellwether.node.background.BackgroundThread;
import org.bellwether.node.config.NodeSettings;
import org.bellwether.node.context.EventLog;
import org.bellwether.node.context.LocalState;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.log.LogApplier;
import org.bellwether.node.loop.Loop;
import org.bellwether.node.snapshots.SnapshotFetch;
import org.bellwether.raft.Event;
import org.bellwether.raft.Position;
import org.bellwether.raft.Raft;
import org.bellwether.storage.SnapshotStorage;
import org.bellwether.storage.TableChecksum;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.PeerMessage.MajorityChecksum;
import org.bellwether.transport.PeerMessage.MarkerChecksum;
import org.bellwether.transport.SnapshotHead;
import org.jspecify.annotations.Nullable;

/// Compares the tables of all nodes, and repairs those of a node that differs from the majority.
///
/// The leader regularly appends a *marker*, an entry without commands. Each node that applies it computes
/// the checksum of its tables and reports it to the leader. The checksum that a majority of voters reports
/// is correct, and the leader announces it.
///
/// A node with another checksum stops answering from its tables. It archives them for analysis, fetches the
/// state from a leader that agrees with the majority, and applies the later entries from its own log, which
/// is not in doubt. A leader that differs first hands leadership over.
///
/// A restart forgets all this. The next marker finds the difference again.
public final class Divergence {
    private final NodeId self;
    private final Loop loop;
    private final Machine machine;
    private final Duration markerEvery;
    private final WrongTablesArchive wrongTables;
    private final SnapshotStorage storage;
    private final BackgroundThread background;
    private final NodeContext context;
    private final EventLog events;
    private final SnapshotFetch fetch;
    private final LogApplier applier;
    private final Runnable suspected;
    private final ChecksumQuorum quorum;
    /// Nodes whose last report had no checksum. One that they reported before a restart says nothing about their tables.
    private final Set<NodeId> withoutChecksum = new HashSet<>();

    /// This node's checksums at the latest markers.
    private final Deque<MarkerChecksum> ownChecksums = new ArrayDeque<>();
    /// The last marker at which the majority agreed with this node.
    private @Nullable Position agreed;
    private @Nullable Suspicion suspicion;
    /// Whether the tables are older than what Raft delivered, and catch up from the log.
    private boolean reapplying;

    private long markedNanos;
    private @Nullable MajorityChecksum majority;
    private List<NodeId> differingBefore = List.of();
    private boolean undecided;

    /// Why this node's tables are not trusted.
    private static final class Suspicion {
        final String why;
        /// Whether the rows do not match their own checksum. A majority that reports the same checksum does not
        /// prove such tables correct.
        final boolean corrupted;
        /// Whether the tables are in the archive, or cannot be archived.
        boolean archived;

        Suspicion(String why, boolean corrupted) {
            this.why = why;
            this.corrupted = corrupted;
        }
    }

    /// @param suspected run when the tables turn out to be wrong: callers that wait for them need an answer
    public Divergence(NodeSettings settings, Loop loop, LocalState state, RepairParts repair,
            BackgroundThread background, NodeContext context, EventLog events,
            SnapshotFetch fetch, Runnable suspected) {
        this.self = settings.self();
        this.loop = loop;
        this.machine = state.machine();
        this.markerEvery = settings.maintenance().markerEvery();
        this.wrongTables = repair.archive();
        this.storage = state.storage();
        this.background = background;
        this.context = context;
        this.events = events;
        this.fetch = fetch;
        this.applier = repair.applier();
        this.suspected = suspected;
        this.quorum = repair.quorum();
        this.markedNanos = loop.nanoTime();
    }

    /// Returns why the node may not answer from its tables, or null if it may.
    @Nullable
    public String suspicion() {
        if (suspicion != null) return suspicion.why;
        return reapplying ? "this node's data is being brought up to date from its log" : null;
    }

    /// Whether delivered entries must be ignored for the moment: they are applied from the log later.
    public boolean isReapplying() {
        return reapplying;
    }

    /// Whether all voters reported a checksum, and no majority agrees.
    public boolean isUndecided() {
        return undecided;
    }

    public void markerApplied(Position at) {
        if (ownChecksums.size() == ChecksumQuorum.MARKERS_MAX) ownChecksums.removeFirst();
        ownChecksums.addLast(new MarkerChecksum(at, storage.metadata().checksum()));
        var raft = context.raft();
        if (raft != null) report(raft);
    }

    private void report(Raft raft) {
        var newest = ownChecksums.peekLast();
        if (raft.leads()) {
            if (newest != null) quorum.add(self, newest);
        } else if (raft.leader() != null) {
            context.send(raft.leader(),
                    new PeerMessage.Report(machine.versionMax(), newest));
        }
    }

    /// Receives the report of a node that considers this one its leader.
    public void reported(NodeId from, PeerMessage.Report report) {
        if (report.newest() == null) {
            withoutChecksum.add(from);
        } else {
            withoutChecksum.remove(from);
            quorum.add(from, report.newest());
        }
    }

    /// Returns the checksum that the leader announces. Nodes that differ fetch their state from the leader, so
    /// the result is null unless the leader's own tables are known to be correct.
    @Nullable
    public MajorityChecksum announcement() {
        return suspicion == null && majority != null && quorum.mayAnnounce(self, majority)
                ? majority
                : null;
    }

    /// Receives the leader's announcement.
    public void announced(NodeId leader, @Nullable MajorityChecksum checksum) {
        if (checksum != null) {
            undecided = checksum.checksum() == null;
            compareWith(checksum);
        } else if (suspicion == null || !suspicion.corrupted) {
            return;
        }
        if (suspicion != null && suspicion.archived && !reapplying) fetch.repair(leader);
    }

    public void becameLeader() {
        quorum.clear();
        withoutChecksum.clear();
        markedNanos = loop.nanoTime();
        majority = null;
        differingBefore = List.of();
        undecided = false;
    }

    public void onHeartbeat(Raft raft, long nowNanos) {
        report(raft);
        if (!raft.leads()) return;
        if (isMarkerDue(raft, nowNanos) && context.logHasRoom()
                && context.propose(Payload.marker())) {
            markedNanos = nowNanos;
        }
        majority = quorum.majorityChecksum(raft.membership().voters(), raft.membershipIndex());
        if (majority != null) {
            addEvents(raft, majority);
            compareWith(majority);
        }
        if (suspicion != null) handOver(raft, majority);
    }

    /// A marker is due if an entry was applied since the last one, or if a node has no checksum for the last
    /// one because it restarted or fetched its state since.
    private boolean isMarkerDue(Raft raft, long nowNanos) {
        if (markerEvery.isZero() || nowNanos - markedNanos < markerEvery.toNanos()) return false;
        var newest = ownChecksums.peekLast();
        if (newest == null || newest.at().index() < storage.appliedIndex()) return true;
        for (var member : raft.membership().members()) {
            if (member.id().equals(self) || quorum.hasReported(member.id(), newest.at())
                    && !withoutChecksum.contains(member.id()))
                continue;
            var report = raft.report(member.id());
            if (report != null && report.appliedIndex() >= newest.at().index()) return true;
        }
        return false;
    }

    private void addEvents(Raft raft, MajorityChecksum checksum) {
        boolean before = undecided;
        undecided = checksum.checksum() == null;
        if (undecided && !before) {
            events.add(Kind.STATE_UNDECIDED, null, checksum.at(), true,
                    "the voters' data differs as of entry " + checksum.at().index()
                            + ", and no majority agrees: nothing is repaired;"
                            + " `bell verify` shows the differences");
        }
        var differing = quorum.differingNodes(checksum);
        for (var node : differing) {
            if (differingBefore.contains(node) || node.equals(self)) continue;
            var member = raft.membership().find(node);
            events.add(Kind.STATE_DIVERGED, node, checksum.at(), true,
                    "the data of " + (member == null ? "node " + node : member.name())
                            + " differs from the majority's as of entry " + checksum.at().index());
        }
        if (!undecided) differingBefore = differing;
    }

    /// Hands leadership to a voter with correct tables, because this leader's tables are wrong.
    private void handOver(Raft raft, @Nullable MajorityChecksum checksum) {
        if (raft.transferring()) return;
        if (checksum == null) {
            context.handle(new Event.Transfer(null));
            return;
        }
        // Prefer the voter heard last: the link of a dead machine may still be open.
        NodeId next = null;
        int silentTicks = Integer.MAX_VALUE;
        for (var voter : raft.membership().voters()) {
            var report = raft.report(voter);
            if (report == null || !report.connected() || !quorum.agrees(voter, checksum)) continue;
            if (report.silentTicks() >= silentTicks) continue;
            next = voter;
            silentTicks = report.silentTicks();
        }
        if (next != null) context.handle(new Event.Transfer(next));
    }

    private void compareWith(MajorityChecksum checksum) {
        var own = ownChecksumAt(checksum.at());
        if (own == null || checksum.checksum() == null) return;
        if (own.checksum().equals(checksum.checksum())) {
            agreed = checksum.at();
            // Later writes may have replaced or deleted the wrong rows.
            if (suspicion != null && !suspicion.corrupted && !fetch.isUnderWay() && !reapplying)
                trustAgain("as of entry " + checksum.at().index()
                        + " the data matches the majority's");
        } else if (suspicion == null) {
            suspectDifference(own, checksum.checksum());
        }
    }

    private @Nullable MarkerChecksum ownChecksumAt(Position at) {
        for (var own : ownChecksums) {
            if (own.at().equals(at)) return own;
        }
        return null;
    }

    private void suspectDifference(MarkerChecksum own, TableChecksum correct) {
        long from = agreed == null ? 1 : agreed.index() + 1;
        suspect(new Suspicion("this node's data differs from the majority's as of entry "
                + own.at().index() + ", and is being replaced", false), own.at(),
                "this node's data has %s, and the majority's %s: they diverged in entries %d to %d"
                        .formatted(own.checksum(), correct, from, own.at().index()));
    }

    private void suspect(Suspicion why, Position at, String event) {
        suspicion = why;
        events.add(Kind.STATE_DIVERGED, self, at, true, event);
        suspected.run();
        archiveTables(why);
    }

    /// This node has read its rows for a snapshot, and they do not match their checksum. So they are replaced.
    public void suspectDamage(TableChecksum found) {
        if (suspicion != null || fetch.isUnderWay() || reapplying) return;
        suspect(new Suspicion("this node's data is corrupt, and is"
                + " being replaced", true), Position.NONE,
                "this node's stored data is corrupt: it has " + found
                        + ", which differs from what was written. Check its disk and memory");
    }

    private void archiveTables(Suspicion why) {
        var raft = context.raft();
        if (raft == null) return;
        var view = storage.view();
        var head = new SnapshotHead(raft.termAt(view.appliedIndex()), context.appliedMembership(),
                view.metadata());
        background.run(() -> {
            try (view) {
                return wrongTables.keep(view, head);
            }
        }, where -> archived(why, "the previous data is in " + where),
                failed -> archived(why, "the previous data cannot be kept: "
                        + failed.getMessage()));
    }

    private void archived(Suspicion why, String text) {
        why.archived = true;
        events.add(Kind.EVIDENCE_KEPT, self, 0, text);
    }

    /// A snapshot replaced the tables. If it is older than what Raft delivered, the log supplies
    /// the rest.
    public void installed(Raft raft) {
        ownChecksums.clear();
        agreed = null;
        if (storage.appliedIndex() < raft.appliedIndex()) {
            reapplying = true;
            applier.applyDelivered(raft, () -> {
                reapplying = false;
                repaired();
            });
        } else if (suspicion != null) {
            repaired();
        }
    }

    private void repaired() {
        trustAgain("the data was replaced from a snapshot, and continues from entry "
                + storage.appliedIndex());
    }

    private void trustAgain(String text) {
        suspicion = null;
        events.add(Kind.STATE_REPAIRED, self, 0, text);
        // Writes waited until the tables were correct.
        context.scheduleTurn();
    }
}
