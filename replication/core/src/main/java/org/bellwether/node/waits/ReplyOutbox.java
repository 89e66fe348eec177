package org.bellwether.node.waits;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.WaitReply;
import org.bellwether.transport.WaitRequest;

/// The leader's replies, which leave at the end of the turn. Outcomes of running calls follow after the end of its term too.
final class ReplyOutbox {
    private final WaitTurn turn;
    private final BiConsumer<NodeId, PeerMessage.OfWaits> send;
    private Map<Receiver, List<WaitReply>> replies = new LinkedHashMap<>();

    private record Receiver(NodeId node, long session) {}

    ReplyOutbox(WaitTurn turn, BiConsumer<NodeId, PeerMessage.OfWaits> send) {
        this.turn = turn;
        this.send = send;
    }

    void add(SessionFromNode to, WaitReply reply) {
        add(new Receiver(to.node, to.id), reply);
    }

    private void add(Receiver to, WaitReply reply) {
        replies.computeIfAbsent(to, _ -> new ArrayList<>()).add(reply);
        turn.schedule();
    }

    /// Tells a node that it has no session here, and that the acceptances in its message take
    /// nothing.
    void reject(NodeId from, PeerMessage.WaitRequests message) {
        var to = new Receiver(from, message.session());
        add(to, new WaitReply.Dropped());
        for (var request : message.requests()) {
            if (request instanceof WaitRequest.Accept
                    || request instanceof WaitRequest.Enter enter && enter.acceptsEarly())
                add(to, notPerformed(request.id()));
        }
    }

    static WaitReply notPerformed(long id) {
        return new WaitReply.Removed(id, new Outcome.NotLeader(null));
    }

    /// Whether a [#flush] would only make offers to this node. Other replies can answer a client.
    boolean hasOnlyOffersFor(NodeId node) {
        for (var each : replies.entrySet()) {
            if (!each.getKey().node.equals(node)) continue;
            for (var reply : each.getValue())
                if (!(reply instanceof WaitReply.Offer)) return false;
        }
        return true;
    }

    void flush() {
        if (replies.isEmpty()) return;
        var leaving = replies;
        replies = new LinkedHashMap<>();
        leaving.forEach(
                (to, all) -> send.accept(to.node, new PeerMessage.WaitReplies(to.session, all)));
    }
}
