package org.bellwether.simulation.invariants;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.bellwether.api.NodeId;
import org.bellwether.api.Revision;
import org.bellwether.log.Recovered;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Membership;
import org.bellwether.raft.Message;
import org.bellwether.raft.Persist;
import org.bellwether.raft.Position;
import org.bellwether.raft.Raft;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.simulation.world.World;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.RowStorage.Change;
import org.bellwether.storage.Storage;
import org.bellwether.transport.PeerMessage;
import org.jspecify.annotations.Nullable;

/// The rules that must hold after every event (Raft, figure 3, ARCHITECTURE.md and
/// `docs/replication.md`). They are checked from outside: from what goes to the disks, over the
/// network and into the tables, and from what each node's Raft reports.
///
/// This class keeps the one true history: the committed log, as the first node to commit each
/// position had it. All nodes are compared with it.
public final class Invariants {
    /// Corruption that is younger may have followed the permit for a drop.
    private static final long PERMIT_AGE_MAX = 3 * World.SECOND;

    private final World world;
    private final Violations violations;
    private final NodeId[] ids;
    private final WatchedNode[] nodes;

    /// The content at each position, whichever node wrote it: Log Matching.
    private final Map<Position, Content> contents = new HashMap<>();
    private final Map<Long, Integer> leaders = new HashMap<>();

    /// The committed log. Index 0 is before the first entry.
    private final List<Committed> committed = new ArrayList<>();
    /// Nodes that lost their disks, by their former IDs.
    private final Map<NodeId, WatchedNode> wipedNodes = new HashMap<>();
    private final MembershipRules memberships;
    private final TableRules tables;
    private final AnswerRules answers;

    private IntConsumer onVote = _ -> {
    };
    private IntConsumer onElection = _ -> {
    };
    private IntConsumer onTruncation = _ -> {
    };

    private record Content(long previousTerm, int payloadCrc) {}

    /// @param knownInTerm the highest term of any node when this commit was first seen
    private record Committed(Position position, long knownInTerm) {}

    /// @param blind reports no violation, so that only the clients can find a bug
    public Invariants(World world, NodeId[] ids, int founders, List<Entry> firstEntries,
            boolean blind) {
        var bootstrap = firstEntries.getFirst();
        this.violations = new Violations(world, blind);
        this.world = world;
        this.ids = ids;
        this.nodes = new WatchedNode[ids.length];
        committed.add(new Committed(Position.NONE, 0));
        contents.put(bootstrap.position(), new Content(0, bootstrap.payloadCrc()));
        for (int i = 0; i < ids.length; i++) {
            nodes[i] = new WatchedNode();
            if (i < founders) nodes[i].addBootstrapEntry();
        }
        memberships = new MembershipRules(world, violations, new MembershipContext(), bootstrap);
        tables = new TableRules(violations, new TableContext(), world.counts());
        answers = new AnswerRules(violations, new AnswerContext());
        // Entries behind the bootstrap entry are committed from the start, and so is that one.
        if (firstEntries.size() == 1) return;
        for (var entry : firstEntries) {
            committed.add(new Committed(entry.position(), 0));
            var _ = memberships.commit(entry.position());
        }
    }

    private final class MembershipContext implements MembershipRules.Context {
        @Override
        public boolean isCommitted(Position position) {
            return position.index() < committed.size()
                    && committed.get((int) position.index()).position().equals(position);
        }

        @Override
        public @Nullable WatchedNode watched(NodeId node) {
            int index = indexOf(node);
            return index >= 0 ? nodes[index] : wipedNodes.get(node);
        }
    }

    private final class TableContext implements TableRules.Context {
        @Override
        public List<Membership> memberships() {
            return memberships.current(List.of(nodes));
        }

        @Override
        public long corruptedVoters(Membership list) {
            return memberships.count(list, voter -> voter.corrupted);
        }
    }

    private final class AnswerContext implements AnswerRules.Context {
        @Override
        public long committedThrough() {
            return Invariants.this.committedThrough();
        }

        @Override
        public Position committed(long index) {
            return committed.get((int) index).position();
        }

        @Override
        public boolean isCommitted(Revision revision) {
            int entry = tables.entryOf(revision.number());
            return entry <= tables.appliedThrough() && entry < committed.size();
        }
    }

    /// A new node has its ID, and a log with the first entry of the cluster.
    public void joined(int node, NodeId id) {
        require(!wipedNodes.containsKey(id),
                () -> name(node) + " has its former ID again, without its disk");
        ids[node] = id;
        nodes[node].addBootstrapEntry();
    }

    /// Whether, without this node, every membership that may be in effect still has a majority of
    /// voters with intact disks.
    public boolean canLose(int node) {
        return memberships.current(List.of(nodes)).stream()
                .allMatch(list -> 2 * list.voters().stream()
                        .filter(voter -> indexOf(voter) >= 0 && indexOf(voter) != node)
                        .count() > list.voters().size());
    }

    /// The node lost its disk. The machine can only return as a new node.
    public void wiped(int node) {
        wipedNodes.put(ids[node], nodes[node]);
        ids[node] = new NodeId(new UUID(-1, ids.length + wipedNodes.size()));
        nodes[node] = new WatchedNode();
    }

    public WatchedNode copyOf(int node) {
        return nodes[node].copy();
    }

    /// Whether Raft tolerates that this node forgets all promises since `before`: it has not voted
    /// since, its membership is the same, and all entries that it has acknowledged are on a
    /// majority without it, in every membership that may be in effect.
    public boolean canRestore(int node, WatchedNode before) {
        var now = nodes[node];
        var last = now.lastSynced();
        return now.promisedTerm <= Math.max(before.promisedTerm, before.writtenTerm)
                && now.votes.equals(before.votes)
                && now.membership != null && now.membership.equals(before.membership)
                && !now.wasCorrupted && now.uncertainFrom == Long.MAX_VALUE
                && memberships.current(List.of(nodes)).stream()
                        .allMatch(list -> memberships.isMajority(list,
                                voter -> voter != now && voter.hasSynced(last)));
    }

    /// The node has its old disks again.
    public void restored(int node, WatchedNode to) {
        nodes[node] = to;
    }

    /// Whether the removal of this node is committed.
    public boolean wasRemoved(NodeId node) {
        return memberships.wasRemoved(node);
    }

    public void reportsItsRemoval(int node) {
        require(memberships.wasRemoved(ids[node]),
                () -> name(node) + " thinks that it was removed, but it is a member");
    }

    /// Sets listeners for votes and for elections: moments when a fault is most likely to find a
    /// bug.
    public void watch(IntConsumer votes, IntConsumer offices) {
        onVote = votes;
        onElection = offices;
    }

    /// Sets a listener for truncations; it is called before the log changes.
    public void watchTruncations(IntConsumer truncations) {
        onTruncation = truncations;
    }

    private void require(boolean holds, Supplier<String> otherwise) {
        violations.require(holds, otherwise);
    }

    private static String name(int node) {
        return "n" + (node + 1);
    }

    // The disk.

    void opened(int node, Recovered recovered) {
        var watched = nodes[node];
        var base = recovered.base();
        require(base.index() < committed.size()
                && committed.get((int) base.index()).position().equals(base),
                () -> "%s has compacted its log through %s, which is not committed".formatted(
                        name(node),
                        base));
        var terms = new WatchedNode.Terms();
        // The entries that it has compacted were committed.
        for (int index = 1; index < Math.min(base.index(), committed.size()); index++)
            terms.add(committed.get(index).position().term());
        var starts = recovered.termStarts();
        for (int i = 0; i < starts.size(); i++) {
            long end = i + 1 < starts.size()
                    ? starts.get(i + 1).index() - 1
                    : recovered.last().index();
            for (long index = starts.get(i).index(); index <= end; index++)
                terms.add(starts.get(i).term());
        }
        world.note(node, "log opened", recovered.last(), recovered.last().index());
        long sure = Math.min(watched.synced.last(), watched.uncertainFrom - 1);
        for (long index = 1; index <= sure; index++) {
            if (terms.at(index) != watched.synced.at(index)) {
                violations.report("%s forgot a synced entry: entry %d had term %d and now has %d"
                        .formatted(name(node), index, watched.synced.at(index), terms.at(index)));
                break;
            }
        }
        if (recovered.ballot().term() < watched.promisedTerm) {
            violations
                    .report("%s forgot its term: it promised something in term %d and starts in %s"
                            .formatted(name(node), watched.promisedTerm, recovered.ballot()));
        }
        var promised = watched.votes.get(recovered.ballot().term());
        if (promised != null && !promised.equals(recovered.ballot().vote())) {
            violations.report(
                    "%s forgot its vote: it starts with %s and voted for %s in that term".formatted(
                            name(node), recovered.ballot(), name(indexOf(promised))));
        }
        watched.unsynced.clear();
        watched.everSynced.clear();
        for (long index = 1; index <= terms.last(); index++)
            watched.everSynced.add(new Position(terms.at(index), index));
        watched.written = terms;
        watched.synced = new WatchedNode.Terms();
        watched.synced.copyFrom(terms);
        watched.uncertainFrom = Long.MAX_VALUE;
        watched.writtenTerm = recovered.ballot().term();
        watched.checkedCommit = 0;
        watched.delivered = 0;
        watched.consideredSynced = 0;
        watched.applied = watched.appliedWithoutLog;
        watched.base = base.index();
        watched.ledTerm = 0;
        watched.leadingTerm = 0;
        watched.term = 0;
        watched.localRevision = 0;
    }

    /// Called with the tables on disk, before the node opens its log.
    public void tablesFound(int node, Storage found) {
        if (!nodes[node].knowsCorruption) nodes[node].corruptNanos = world.now();
        tables.found(name(node), nodes[node], found);
    }

    /// The node has applied an entry wrongly.
    public void corrupted(int node) {
        tables.corrupted(nodes[node]);
    }

    /// Whether a majority would still have correct tables if this node's became wrong.
    public boolean canCorrupt(int node) {
        return memberships.current(List.of(nodes)).stream().allMatch(list -> {
            long wrong = memberships.count(list, voter -> voter.corrupted || voter == nodes[node]);
            return 2 * wrong < list.voters().size();
        });
    }

    /// The node reports that its tables differ from the majority's.
    public void suspectsItself(int node) {
        tables.suspectsItself(name(node), nodes[node]);
    }

    /// The node reports that its tables are corrupt, so it may replace them by older ones.
    public void findsCorruption(int node) {
        if (!nodes[node].knowsCorruption) nodes[node].corruptNanos = world.now();
        nodes[node].knowsCorruption = true;
    }

    /// The node has replaced its tables by a placeholder, to make room for a snapshot.
    void dropped(int node) {
        var watched = nodes[node];
        require(Arrays.stream(nodes).anyMatch(other -> other != watched && other.membership != null
                && (!other.knowsCorruption || world.now() - other.corruptNanos < PERMIT_AGE_MAX)),
                () -> name(node) + " drops its tables, but no other node has intact ones");
        findsCorruption(node);
        watched.corrupted = false;
        watched.applied = 0;
    }

    /// Whether this node stays a member, has correct tables, and can catch up from the logs of
    /// those nodes, which have no snapshot for it.
    public boolean canSupplyTables(int node, List<Integer> corrupt) {
        long base = corrupt.stream().mapToLong(other -> nodes[other].base).max().orElse(0);
        return !nodes[node].corrupted
                && (base == 0 || nodes[node].hasSynced(committed.get((int) base).position()))
                && memberships.current(List.of(nodes)).stream()
                        .allMatch(list -> list.find(ids[node]) != null);
    }

    /// Whether the node has reported wrong tables, and has not replaced them yet.
    public boolean isSuspect(int node) {
        return nodes[node].suspected;
    }

    public boolean wrongTablesMayStay() {
        return tables.isUndecidable();
    }

    void installed(int node, Storage storage) {
        tables.installed(name(node), nodes[node], storage);
    }

    /// The next start applies the log after the durable tables, so the synced log must contain
    /// their last entry, unless they are a snapshot.
    void flushed(int node, long durable) {
        var watched = nodes[node];
        require(durable <= watched.appliedWithoutLog || durable < committed.size()
                && watched.hasSynced(committed.get((int) durable).position()),
                () -> "%s has stored its tables as of %d, which its log has not synced".formatted(
                        name(node), durable));
        require(durable == 0 || durable >= nodes[node].base,
                () -> "%s has durable tables as of %d, and its log begins after %d".formatted(
                        name(node), durable, nodes[node].base));
    }

    void compacted(int node, Position base) {
        if (base.index() > nodes[node].base) world.counts().count(FaultCounts.Kind.COMPACTIONS);
        nodes[node].base = Math.max(nodes[node].base, base.index());
    }

    /// The log restarts after a snapshot. Entries up to there count as written, because they are
    /// committed and the tables are durable.
    void restarts(int node, Position base) {
        world.counts().count(FaultCounts.Kind.LOG_RESTARTS);
        var watched = nodes[node];
        if (base.index() >= committed.size()
                || !committed.get((int) base.index()).position().equals(base)) {
            violations.report(
                    "%s restarts its log at %s, which is not committed".formatted(name(node),
                            base));
            return;
        }
        var terms = new WatchedNode.Terms();
        long differs = base.index() + 1;
        for (int index = (int) base.index(); index >= 1; index--) {
            if (watched.written.at(index) != committed.get(index).position().term())
                differs = index;
        }
        for (int index = 1; index <= base.index(); index++)
            terms.add(committed.get(index).position().term());
        watched.uncertainFrom = Math.min(watched.uncertainFrom, differs);
        watched.written = terms;
        watched.base = base.index();
        // Earlier unsynced entries count as synced: the snapshot contains all of them that were
        // committed.
        watched.unsynced.add(base);
    }

    void writes(int node, Persist group) {
        var watched = nodes[node];
        var restart = group.restart();
        long first = restart != null
                ? restart.base().index() + 1
                : group.truncateFrom() > 0
                        ? group.truncateFrom()
                        : group.entries().isEmpty()
                                ? Long.MAX_VALUE
                                : group.entries().getFirst().index();
        require(watched.consideredSynced < first,
                () -> "%s writes its log from entry %d on, but its core considers entry %d synced"
                        .formatted(name(node), first, watched.consideredSynced));
        if (restart != null) restarts(node, restart.base());
        boolean truncates = group.truncateFrom() > 0
                && group.truncateFrom() <= watched.written.last();
        if (truncates) onTruncation.accept(node);
        var ballot = group.ballot();
        if (ballot != null) watched.writtenTerm = ballot.term();
        if (truncates) {
            world.counts().count(FaultCounts.Kind.TRUNCATIONS);
            watched.uncertainFrom = Math.min(watched.uncertainFrom, group.truncateFrom());
            watched.written.truncateFrom(group.truncateFrom());
        }
        for (var entry : group.entries()) {
            long previous = watched.written.at(entry.index() - 1);
            require(entry.index() == watched.written.last() + 1,
                    () -> "%s writes %s after %d entries".formatted(name(node), entry,
                            watched.written.last()));
            var content = new Content(previous, entry.payloadCrc());
            var known = contents.putIfAbsent(entry.position(), content);
            require(known == null || known.equals(content),
                    () -> "%s writes %s as %s; elsewhere it is %s".formatted(name(node), entry,
                            content, known));
            if (entry.kind() == Entry.Kind.MEMBERSHIP) memberships.written(watched, entry);
            watched.written.add(entry.term());
            watched.unsynced.add(entry.position());
        }
    }

    void synced(int node) {
        var watched = nodes[node];
        watched.synced.copyFrom(watched.written);
        watched.everSynced.addAll(watched.unsynced);
        answers.synced(watched.unsynced);
        watched.unsynced.clear();
        watched.uncertainFrom = Long.MAX_VALUE;
    }

    /// Like [#synced], while later entries are in flight.
    void syncedThrough(int node, long index) {
        var watched = nodes[node];
        while (watched.synced.last() < index)
            watched.synced.add(watched.written.at(watched.synced.last() + 1));
        var landed = watched.unsynced.stream().filter(each -> each.index() <= index).toList();
        watched.everSynced.addAll(landed);
        answers.synced(landed);
        watched.unsynced.removeAll(landed);
    }

    // The network.

    public void sent(int node, int to, PeerMessage message) {
        if (!(message instanceof PeerMessage.Consensus(var inner))) return;
        var watched = nodes[node];
        switch (inner) {
            case Message.VoteReply reply -> {
                if (reply.granted() && reply.kind() != Message.VoteKind.PRE_VOTE) {
                    voted(node, reply.term(), ids[to]);
                    onVote.accept(node);
                }
            }
            case Message.VoteRequest request -> {
                if (request.kind() != Message.VoteKind.PRE_VOTE) {
                    voted(node, request.term(), ids[node]);
                    onVote.accept(node);
                }
            }
            case Message.AppendAck ack -> {
                watched.promisedTerm = Math.max(watched.promisedTerm, ack.term());
                // An acknowledgement waits for its sync, and meanwhile a later leader may have
                // truncated the entry. This does no harm: the log that elected this leader was
                // compared with a log that had the entry.
                require(isBeforeBase(watched, ack.matched())
                        || watched.everSynced.contains(ack.matched()),
                        () -> "%s acknowledges %s, which its disk has not synced".formatted(
                                name(node), ack.matched()));
            }
            // All other messages promise nothing.
            default -> {
            }
        }
    }

    private boolean isBeforeBase(WatchedNode watched, Position position) {
        return position.index() <= watched.base
                && committed.get((int) position.index()).position().equals(position);
    }

    private void voted(int node, long term, NodeId vote) {
        var watched = nodes[node];
        watched.promisedTerm = Math.max(watched.promisedTerm, term);
        var earlier = watched.votes.putIfAbsent(term, vote);
        require(earlier == null || earlier.equals(vote),
                () -> "%s votes twice in term %d: for %s and for %s".formatted(name(node), term,
                        name(indexOf(vote)), name(indexOf(vote.equals(earlier) ? vote : earlier))));
    }

    private int indexOf(@Nullable NodeId id) {
        return Arrays.asList(ids).indexOf(id);
    }

    // The tables.

    void applied(int node, List<Change> changes, CommitMetadata mark) {
        tables.applied(name(node), nodes[node], changes, mark, false);
    }

    /// Like [#applied], but the tables were emptied first.
    void replaced(int node, List<Change> changes, CommitMetadata mark) {
        tables.applied(name(node), nodes[node], changes, mark, true);
    }

    public TableRules tables() {
        return tables;
    }

    public AnswerRules answers() {
        return answers;
    }

    public void readLocally(int node, Revision at) {
        answers.readLocally(name(node), nodes[node], at);
    }

    /// The leader served this read alone, so no other node may have been elected since.
    public void servedByLease(int node, long term) {
        leaders.forEach((later, other) -> require(later <= term,
                () -> "%s, leader of term %d, served by lease after %s led in term %d".formatted(
                        name(node), term, name(other), later)));
    }

    // Raft, after each turn of its node.

    public void check(int node, @Nullable Raft raft) {
        var watched = nodes[node];
        if (raft != null) {
            checkLeadership(node, watched, raft);
            if (raft.leads()) memberships.checkChanges(name(node), raft);
            checkCommit(node, watched, raft);
            if (!raft.membership().equals(watched.membership)) {
                watched.membership = raft.membership();
                tables.checkMajority();
            }
            watched.delivered = raft.appliedIndex();
            watched.consideredSynced = raft.syncedIndex() > raft.base().index()
                    ? raft.syncedIndex()
                    : 0;
            require(raft.appliedIndex() <= raft.commitIndex(),
                    () -> "%s delivers %d, but only %d is committed".formatted(name(node),
                            raft.appliedIndex(), raft.commitIndex()));
            require(watched.applied <= Math.max(raft.appliedIndex(), watched.appliedWithoutLog),
                    () -> "%s has applied %d, but only %d was delivered".formatted(name(node),
                            watched.applied, raft.appliedIndex()));
        }
        require(watched.applied < committed.size(),
                () -> "%s has applied %d, but no node has committed more than %d".formatted(
                        name(node), watched.applied, committed.size() - 1));
        answers.checkTurn();
    }

    private void checkLeadership(int node, WatchedNode watched, Raft raft) {
        require(raft.term() >= watched.term,
                () -> "%s went back to term %d".formatted(name(node), raft.term()));
        watched.term = raft.term();
        if (!raft.leads() || watched.ledTerm == raft.term()) return;
        long term = raft.term();
        watched.ledTerm = term;
        world.counts().count(FaultCounts.Kind.ELECTIONS);
        world.note(node, "leads", term, term);
        onElection.accept(node);
        var list = raft.membership();
        // The leader does not send its own vote.
        memberships.checkCandidate(name(node), ids[node], raft);
        require(memberships.isMajority(list,
                voter -> voter == watched || ids[node].equals(voter.votes.get(term))),
                () -> "%s leads in term %d without the votes of a majority of %s".formatted(
                        name(node), term, list.voters()));
        Integer other = leaders.putIfAbsent(term, node);
        require(other == null || other == node,
                () -> "two leaders in term %d: %s and %s".formatted(term, name(node),
                        name(other == null ? -1 : other)));
        for (int index = committed.size() - 1; index > 0; index--) {
            var entry = committed.get(index);
            boolean certainlyBefore = entry.knownInTerm() < term;
            if (index < raft.base().index()) break;
            if (certainlyBefore && (raft.last().index() < index
                    || raft.termAt(index) != entry.position().term())) {
                violations.report(
                        "%s leads in term %d without %s, which was committed before".formatted(
                                name(node), term, entry.position()));
            }
        }
    }

    private void checkCommit(int node, WatchedNode watched, Raft raft) {
        long commit = raft.commitIndex();
        // Raft §5.4.2, figure 8. In the turn of its election a node may still learn of earlier commits. Later it may
        // learn of them from a snapshot that it requested before its election.
        boolean isLeading = raft.leads() && watched.leadingTerm == raft.term();
        require(!isLeading || commit <= Math.max(watched.checkedCommit, watched.appliedWithoutLog)
                || raft.termAt(commit) == raft.term(),
                () -> "%s, leader of term %d, commits %d by counting copies of an entry of term %d"
                        .formatted(name(node), raft.term(), commit, raft.termAt(commit)));
        watched.leadingTerm = raft.leads() ? raft.term() : 0;
        require(commit >= watched.checkedCommit,
                () -> "%s lowers its commit index to %d".formatted(name(node), commit));
        if (raft.last().index() < commit) {
            violations.report("%s has committed %d and its log ends at %s".formatted(name(node),
                    commit, raft.last()));
            return;
        }
        // Includes the last checked position again: logs that match there match before it, so this finds truncations.
        long from = Math.max(raft.base().index(), watched.checkedCommit);
        for (long index = Math.max(1, from); index <= commit; index++) {
            var position = new Position(raft.termAt(index), index);
            if (index == committed.size()) {
                commit(node, raft, position);
            } else {
                var known = committed.get((int) index).position();
                require(known.equals(position),
                        () -> "%s has %s committed where %s was committed before".formatted(
                                name(node), position, known));
            }
        }
        watched.checkedCommit = commit;
    }

    private void commit(int node, Raft raft, Position position) {
        long latestTerm = 0;
        for (var watched : nodes)
            latestTerm = Math.max(latestTerm, watched.term);
        var list = raft.membership();
        require(position.index() == 1
                || memberships.anyMajoritySince(raft, position, voter -> voter.hasSynced(position)),
                () -> "%s takes %s for committed; it is synced on %d of %d voters".formatted(
                        name(node), position,
                        memberships.count(list, voter -> voter.hasSynced(position)),
                        list.voters().size()));
        committed.add(new Committed(position, latestTerm));
        if (memberships.commit(position)) tables.checkMajority();
    }

    public long committedThrough() {
        return committed.size() - 1L;
    }

    public long appliedBy(int node) {
        return nodes[node].applied;
    }

    public @Nullable Membership committedMembership() {
        return memberships.committed();
    }
}
