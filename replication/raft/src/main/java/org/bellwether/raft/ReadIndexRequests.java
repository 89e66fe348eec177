package org.bellwether.raft;

import java.util.ArrayDeque;
import java.util.Deque;
import org.bellwether.api.NodeId;

/// A follower's open requests for a read index (thesis §6.4). They overlap, so that a read does not
/// wait for the round trip of another.
///
/// A reply confirms the reads that had arrived before *its* request, and so also answers all
/// earlier requests. It says nothing about later reads: a write may have been acknowledged since.
final class ReadIndexRequests {
    private final Raft core;
    private final Deque<OpenRequest> open = new ArrayDeque<>();
    private int ticksSinceSent;

    /// @param ticket the newest one when the request was first sent
    private record OpenRequest(long number, long ticket) {}

    ReadIndexRequests(Raft core) {
        this.core = core;
    }

    /// Sends a request if reads have arrived since the last one.
    void sendTo(NodeId leader) {
        long ticket = core.pendingReads.newest();
        if (!core.pendingReads.hasUnconfirmed() || open.size() == PendingReads.OPEN_PROOFS_MAX
                || (!open.isEmpty() && open.getLast().ticket == ticket))
            return;
        open.addLast(new OpenRequest(core.nextReadRequest(), ticket));
        sendNewest(leader);
    }

    /// The message may be lost, or the round trip may take longer than the repeat interval. So all
    /// copies have the same number, and a reply to any of them counts.
    void tick(NodeId leader) {
        if (!open.isEmpty() && ++ticksSinceSent >= core.config.heartbeatTicks()) sendNewest(leader);
    }

    private void sendNewest(NodeId leader) {
        ticksSinceSent = 0;
        core.out.send(leader, new Message.ReadRequest(core.term(), open.getLast().number));
    }

    void received(Message.ReadReply reply) {
        var index = reply.index();
        // The numbers of the open requests have no gaps.
        if (index == null || open.isEmpty() || reply.ticket() < open.getFirst().number
                || reply.ticket() > open.getLast().number)
            return;
        var answered = open.removeFirst();
        while (answered.number != reply.ticket())
            answered = open.removeFirst();
        core.pendingReads.confirm(answered.ticket, index);
        core.commitThrough(Math.min(index, core.matchedThrough()));
    }
}
