package org.bellwether.node.room;

import java.util.HashSet;
import java.util.Set;
import java.util.function.LongSupplier;
import org.bellwether.api.NodeId;
import org.bellwether.node.checksums.Divergence;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.integrity.PeerIntegrity;
import org.bellwether.raft.Raft;
import org.bellwether.transport.PeerMessage.DropPermit;
import org.bellwether.transport.PeerMessage.TablesQuery;
import org.bellwether.transport.PeerMessage.TablesReport;
import org.jspecify.annotations.Nullable;

/// Decides, on the leader, which node may drop its tables.
///
/// For each request the leader asks the other voters anew. A majority of all voters must answer
/// with intact tables that have what was committed a moment ago. A node that asks for a permit
/// does not answer so, hence two nodes never count on each other's tables.
final class DropPermits {
    /// The holder of a permit needs this long to report its drop.
    private static final int TURN_HEARTBEATS_MIN = 30;
    /// A node whose snapshot still does not fit must not keep the others waiting for good.
    private static final int TURN_HEARTBEATS_MAX = 6_000;

    private final NodeId self;
    private final NodeContext context;
    private final PeerIntegrity integrity;
    private final Divergence divergence;
    private final LongSupplier ownIndex;
    private long lastQuery;
    private long term;
    /// The commit indexes of this term at the last two heartbeats; 0 if unknown.
    private long earlierCommit;
    private long laterCommit;
    private @Nullable Survey survey;
    private @Nullable NodeId holder;
    private int turnHeartbeats;

    /// @param index   the entry that the tables must have
    /// @param keepers the voters that have answered with such tables
    private record Survey(NodeId asker, long request, long query, long index,
            Set<NodeId> keepers) {}

    /// @param ownIndex  see [TablesReport#appliedIndex]
    /// @param lastQuery no earlier process has used the numbers after it
    DropPermits(NodeId self, NodeContext context, PeerIntegrity integrity, Divergence divergence,
            LongSupplier ownIndex, long lastQuery) {
        this.self = self;
        this.context = context;
        this.integrity = integrity;
        this.divergence = divergence;
        this.ownIndex = ownIndex;
        this.lastQuery = lastQuery;
    }

    void onHeartbeat(Raft raft) {
        boolean isCurrent = raft.leads() && raft.termAt(raft.commitIndex()) == raft.term();
        earlierCommit = term == raft.term() ? laterCommit : 0;
        laterCommit = isCurrent ? raft.commitIndex() : 0;
        term = raft.term();
        if (holder == null || ++turnHeartbeats < TURN_HEARTBEATS_MIN) return;
        if (turnHeartbeats >= TURN_HEARTBEATS_MAX || !integrity.hasCorruptTables(holder))
            holder = null;
    }

    /// A request that is not granted gets no answer, and its node asks again.
    void requested(Raft raft, NodeId from, long request) {
        if (!leadsSinceHeartbeat(raft) || earlierCommit == 0
                || holder != null && !holder.equals(from))
            return;
        survey = new Survey(from, request, ++lastQuery, earlierCommit, new HashSet<>());
        for (var voter : raft.membership().voters()) {
            if (!voter.equals(self) && !voter.equals(from))
                context.send(voter, new TablesQuery(lastQuery));
        }
        reported(raft, self, new TablesReport(lastQuery, ownIndex.getAsLong()));
    }

    private boolean leadsSinceHeartbeat(Raft raft) {
        return raft.leads() && raft.term() == term;
    }

    void reported(Raft raft, NodeId from, TablesReport report) {
        var open = survey;
        if (open == null || open.query != report.id() || !leadsSinceHeartbeat(raft)) return;
        if (report.appliedIndex() >= open.index && !divergence.differs(from))
            open.keepers.add(from);
        var voters = raft.membership().voters();
        boolean hasMajority = voters.stream().filter(open.keepers::contains).count() > voters.size()
                / 2;
        if (!hasMajority || divergence.isUndecided()) return;
        survey = null;
        if (holder == null) turnHeartbeats = 0;
        holder = open.asker;
        context.send(open.asker, new DropPermit(open.request, open.index));
    }
}
