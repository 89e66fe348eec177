package org.bellwether.node.membership;

import java.util.Objects;
import java.util.function.Consumer;
import org.bellwether.api.ClusterEvent.Kind;
import org.bellwether.api.Command;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.node.context.EventLog;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.requests.PendingWrite;
import org.bellwether.raft.Event;
import org.bellwether.raft.Raft;
import org.bellwether.storage.RowStorage;
import org.jspecify.annotations.Nullable;

/// Tracks the current leader, and transfers leadership on request.
public final class Leadership {
    private final NodeId self;
    private final RowStorage storage;
    private final NodeContext context;
    private final EventLog events;
    private final ClusterMonitor cluster;
    private final Consumer<Raft> changed;
    private final PendingTransfers transfers = new PendingTransfers();
    private @Nullable NodeId leader;
    private long term;

    /// @param changed told of another leader, of no leader, and of a new term
    public Leadership(NodeId self, RowStorage storage, NodeContext context, EventLog events,
            ClusterMonitor cluster, Consumer<Raft> changed) {
        this.self = self;
        this.storage = storage;
        this.context = context;
        this.events = events;
        this.cluster = cluster;
        this.changed = changed;
    }

    /// Called after each event that the core has handled.
    public void update(Raft core) {
        completeTransfers(core);
        if (core.term() == term && Objects.equals(core.leader(), leader)) return;
        addEvent(core, leader);
        term = core.term();
        leader = core.leader();
        changed.accept(core);
    }

    /// A transfer is complete when the new leader serves. By then, all entries that this node appended are decided.
    private void completeTransfers(Raft core) {
        var elected = core.leader();
        if (!transfers.isEmpty() && elected != null && !core.leads() && cluster.leaderServes(core))
            transfers.elected(elected);
    }

    private void addEvent(Raft core, @Nullable NodeId before) {
        var now = core.leader();
        if (now != null) {
            events.add(Kind.LEADER_ELECTED, now, core.term(),
                    nameOf(core, now) + " leads in term " + core.term());
        } else if (before != null) {
            events.add(Kind.LEADER_LOST, before, core.term(), "no leader is known in term "
                    + core.term() + "; the last was " + nameOf(core, before));
        }
    }

    private static String nameOf(Raft core, NodeId id) {
        var member = core.membership().find(id);
        return member == null ? "node " + id : member.name();
    }

    /// Performs a [Command.Transfer] that a client sent to this leader.
    void handOver(PendingWrite request) {
        var to = request.command.change instanceof Command.Transfer(var target) ? target : null;
        if (self.equals(to)) {
            request.answer(done());
            return;
        }
        handOver(to, request.deadlineNanos, end -> request.answer(switch (end) {
            case DONE -> done();
            case NO_TARGET -> new Outcome.Refused(
                    new Refusal.Conflict("no such voter is reachable"));
            case OTHER_ELECTED -> new Outcome.Refused(
                    new Refusal.Conflict("another node was elected than the requested one"));
            case UNKNOWN -> new Outcome.Unknown("the other node did not take over in time");
        }));
    }

    private Outcome done() {
        return new Outcome.Applied(Result.Done.DONE, storage.revision());
    }

    /// @param to   null for the voter with the most entries
    /// @param done called once
    public void handOver(@Nullable NodeId to, long deadlineNanos,
            Consumer<PendingTransfers.End> done) {
        context.handle(new Event.Transfer(to));
        var core = context.core();
        if (core == null) {
            done.accept(PendingTransfers.End.UNKNOWN);
        } else if (core.leads() && !core.transferring()) {
            done.accept(PendingTransfers.End.NO_TARGET);
        } else {
            transfers.add(to, deadlineNanos, done);
            completeTransfers(core);
        }
    }

    /// Repeats a transfer that did not succeed. The core gives up after one election timeout, because the leader
    /// accepts no writes meanwhile; with slow disks a transfer may take longer.
    public void onHeartbeat(Raft core, long nowNanos) {
        transfers.expire(nowNanos);
        if (transfers.isEmpty() || !core.leads() || core.transferring()) return;
        context.handle(new Event.Transfer(transfers.firstTarget()));
    }

    /// Answers the callers of running transfers, because the node stops.
    public void close() {
        transfers.close();
    }
}
