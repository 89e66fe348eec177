package org.bellwether.node.writes;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.api.PatientCaller;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.requests.RequestId;
import org.bellwether.transport.PeerMessage.Answer;
import org.bellwether.transport.PeerMessage.ForwardReply;

/// Collects the outcomes of writes that other nodes have forwarded to this one, so that those of one
/// turn share their messages.
final class ForwardReplies {
    private final NodeContext context;
    private final Map<Origin, List<Answer>> replies = new LinkedHashMap<>();

    /// A message that another node sent to this one.
    private record Origin(NodeId node, long id) {}

    private record RemoteCaller(ForwardReplies replies, RequestId.Forwarded id,
            long patienceNanos) implements PatientCaller {
        @Override
        public void accept(Outcome outcome) {
            replies.add(id, outcome);
        }
    }

    ForwardReplies(NodeContext context) {
        this.context = context;
    }

    /// Returns the caller that stands for the client of the other node.
    PatientCaller callerOf(RequestId.Forwarded id, long graceNanos) {
        return new RemoteCaller(this, id, graceNanos);
    }

    private void add(RequestId.Forwarded id, Outcome outcome) {
        var answers = replies.computeIfAbsent(new Origin(id.node(), id.forward()),
                _ -> new ArrayList<>());
        if (!id.wantsReceipt() || !isAboutThisNode(outcome))
            answers.add(new Answer(id.index(), outcome));
        context.scheduleTurn();
    }

    /// Whether the outcome only says that this node has lost its majority, or stops. The log gives
    /// the client a better one.
    private static boolean isAboutThisNode(Outcome outcome) {
        return outcome instanceof Outcome.Unknown || outcome instanceof Outcome.Overloaded busy
                && busy.cause() != Outcome.Busy.FULL;
    }

    void send() {
        if (replies.isEmpty()) return;
        replies.forEach((to, answers) -> context.send(to.node, new ForwardReply(to.id, answers)));
        replies.clear();
    }
}
