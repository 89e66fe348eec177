package org.bellwether.node;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.bellwether.api.Limits;
import org.bellwether.api.NodeId;
import org.bellwether.node.ReplySplitter.Part;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.loop.Loop;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.Transport;

/// Sends the messages of the node's parts to other nodes, and applies back-pressure to those with outcomes.
///
/// One entry of small commands can have replies of many megabytes. The transport closes a link whose buffer overflows, and all
/// writes on that link then end as *unknown*. So replies wait here, in their order, while the link is busy.
final class PeerSender {
    private static final Duration RETRY = Duration.ofMillis(1);
    /// Replies wait while this fraction of a link's buffer is in use. One more frame, the appends and the published messages fit
    /// into the rest.
    private static final int BUSY_SHARE = 16;

    private final Transport transport;
    private final Loop loop;
    private final NodeContext context;
    private final ReplySplitter splitter;
    private final long busyBytes;
    /// For all nodes together.
    private final long waitingBytesMax;
    private final Map<NodeId, Deque<Part>> waiting = new LinkedHashMap<>();
    private long waitingBytes;
    private boolean isRetryScheduled;

    PeerSender(Transport transport, Loop loop, Limits limits, NodeContext context) {
        this.transport = transport;
        this.loop = loop;
        this.context = context;
        this.splitter = new ReplySplitter(limits);
        this.busyBytes = limits.peerBufferBytesMax() / BUSY_SHARE;
        this.waitingBytesMax = limits.peerBufferBytesMax();
    }

    void send(NodeId to, PeerMessage message) {
        long roomBytes = waitingBytesMax - waitingBytes;
        switch (message) {
            case PeerMessage.ForwardReply reply -> add(to, splitter.split(reply, roomBytes));
            case PeerMessage.WaitReplies replies -> add(to, splitter.split(replies, roomBytes));
            default -> transport.send(to, message);
        }
        context.scheduleTurn();
    }

    boolean hasWaitingReplies() {
        return !waiting.isEmpty();
    }

    /// Drops the replies for this peer, which learns of the loss from the closed link.
    void linkClosed(NodeId peer) {
        var dropped = waiting.remove(peer);
        if (dropped != null) dropped.forEach(part -> waitingBytes -= part.bytes());
    }

    private void add(NodeId to, List<Part> parts) {
        waiting.computeIfAbsent(to, _ -> new ArrayDeque<>()).addAll(parts);
        parts.forEach(part -> waitingBytes += part.bytes());
        sendWaiting();
    }

    private void sendWaiting() {
        waiting.forEach((to, parts) -> {
            while (!parts.isEmpty() && transport.bytesWaiting(to) < busyBytes) {
                var part = parts.removeFirst();
                waitingBytes -= part.bytes();
                transport.send(to, part.message());
            }
        });
        waiting.values().removeIf(Deque::isEmpty);
        if (waiting.isEmpty() || isRetryScheduled) return;
        isRetryScheduled = true;
        loop.schedule(RETRY, () -> context.guard(() -> {
            isRetryScheduled = false;
            sendWaiting();
            context.scheduleTurn();
        }));
    }
}
