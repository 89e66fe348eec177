package org.bellwether.node.writes;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Limits;
import org.bellwether.api.NodeId;
import org.bellwether.node.context.NodeContext;
import org.bellwether.raft.Raft;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.PeerMessage.LeaseTime;
import org.jspecify.annotations.Nullable;

/// Carries the time that each lease has left from a leader to its planned successor (ADR 27).
///
/// The times leave after the leader has stepped down, so they cover every renewal that it has
/// executed. They hold only for the very next term, because a leader in between may have renewed
/// any lease. A late or lost message only makes leases last longer.
final class LeaseHandover {
    private static final int TIMES_PER_MESSAGE = 1_024;
    private static final long NO_TERM = 0;

    private final NodeId self;
    private final NodeContext context;
    /// The term whose leadership this node is giving up.
    private long endingTerm = NO_TERM;
    private long receivedTerm = NO_TERM;
    private List<LeaseTime> received = new ArrayList<>();

    LeaseHandover(NodeId self, NodeContext context) {
        this.self = self;
        this.context = context;
    }

    /// Called after each event that the core has handled.
    void progressed(Raft core) {
        if (!core.leads()) return;
        var member = core.membership().find(self);
        endingTerm = core.transferring() || member == null || !member.voter()
                ? core.term()
                : NO_TERM;
    }

    /// Sends nothing after an unplanned election, because holders could not renew before it.
    void steppedDown(Raft core, LeaseTimers timers) {
        if (endingTerm == NO_TERM) return;
        var times = timers.timesLeft();
        for (int from = 0; from < times.size(); from += TIMES_PER_MESSAGE) {
            var message = new PeerMessage.LeaseTimes(endingTerm,
                    times.subList(from, Math.min(times.size(), from + TIMES_PER_MESSAGE)));
            for (var member : core.membership().members()) {
                if (member.voter() && !member.id().equals(self)) context.send(member.id(), message);
            }
        }
    }

    void received(PeerMessage.LeaseTimes message) {
        if (message.term() > receivedTerm) {
            receivedTerm = message.term();
            received = new ArrayList<>();
        }
        if (message.term() == receivedTerm && received.size() < Limits.LEASES_MAX)
            received.addAll(message.times());
    }

    /// Passes the received times on if this node has won the election, and drops them if it has not.
    ///
    /// @param timers null unless this node leads, and has applied the entries of earlier terms
    void onTick(Raft core, @Nullable LeaseTimers timers) {
        if (received.isEmpty() || core.term() <= receivedTerm) return;
        if (core.term() == receivedTerm + 1) {
            if (timers != null)
                timers.inherit(received);
            else if (core.leads() || core.leader() == null) return;
        }
        received = new ArrayList<>();
    }
}
