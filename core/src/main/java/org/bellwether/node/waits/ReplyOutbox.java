package org.bellwether.node.waits;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.bellwether.api.Limits;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.WaitReply;
import org.bellwether.transport.WaitRequest;

/// The leader's replies, which leave at the end of the turn. Outcomes of running calls follow after the end of its term too.
final class ReplyOutbox {
    private final WaitTurn turn;
    private final BiConsumer<NodeId, PeerMessage.OfWaits> send;
    private final long messageBytesMax;
    private Map<Receiver, List<WaitReply>> replies = new LinkedHashMap<>();

    private record Receiver(NodeId node, long session) {}

    ReplyOutbox(WaitTurn turn, BiConsumer<NodeId, PeerMessage.OfWaits> send, Limits limits) {
        this.turn = turn;
        this.send = send;
        this.messageBytesMax = limits.entryBytesMax();
    }

    void add(SessionFromNode to, WaitReply reply) {
        add(new Receiver(to.node, to.id), reply);
    }

    private void add(Receiver to, WaitReply reply) {
        replies.computeIfAbsent(to, _ -> new ArrayList<>()).add(reply);
        turn.schedule();
    }

    /// Tells a node that it has no session here, and that the claims in its message take nothing.
    void reject(NodeId from, PeerMessage.WaitRequests message) {
        var to = new Receiver(from, message.session());
        add(to, new WaitReply.Dropped());
        for (var request : message.requests()) {
            if (request instanceof WaitRequest.Claim
                    || request instanceof WaitRequest.Enter enter && enter.isClaim())
                add(to, notPerformed(request.id()));
        }
    }

    static WaitReply notPerformed(long id) {
        return new WaitReply.Removed(id, new Outcome.NotLeader(null));
    }

    void flush() {
        if (replies.isEmpty()) return;
        var leaving = replies;
        replies = new LinkedHashMap<>();
        leaving.forEach(this::send);
    }

    /// Splits the replies if their values are too large for one message.
    private void send(Receiver to, List<WaitReply> all) {
        int start = 0;
        long bytes = 0;
        for (int end = 1; end <= all.size(); end++) {
            if (all.get(end - 1) instanceof WaitReply.Removed(var _, var outcome))
                bytes += outcome.valueBytes();
            if (bytes < messageBytesMax && end < all.size()) continue;
            send.accept(to.node, new PeerMessage.WaitReplies(to.session, all.subList(start, end)));
            start = end;
            bytes = 0;
        }
    }
}
