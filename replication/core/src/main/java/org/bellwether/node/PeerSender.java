package org.bellwether.node;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.bellwether.api.Limits;
import org.bellwether.api.NodeId;
import org.bellwether.node.ReplySplitter.Part;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.context.Platform;
import org.bellwether.node.loop.Loop;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.Transport;

/// Sends the messages of the node's parts to other nodes, and applies back-pressure to those with
/// writes and outcomes.
///
/// One write or its reply can exceed a frame, and one entry of small commands can have replies of
/// many megabytes. The transport closes a link whose buffer overflows, and all replies on that link
/// are then lost. So these messages pass through a [PeerQueue], as do large published ones. All
/// others leave at once.
final class PeerSender {
    private static final Duration RETRY = Duration.ofMillis(1);
    /// The fields of a forward, and again those of each of its commands.
    private static final int FORWARD_FIELDS_BYTES = 64;
    /// The fields of a published message, and its objects while it waits.
    private static final int PUBLISHED_FIELDS_BYTES = 128;

    private final Transport transport;
    private final Platform platform;
    private final Loop loop;
    private final Limits limits;
    private final NodeContext context;
    private final PeerVersions versions;
    private final Map<NodeId, PeerQueue> queues = new LinkedHashMap<>();
    private long lastId;
    private boolean isRetryScheduled;

    PeerSender(Transport transport, Platform platform, Limits limits, NodeContext context,
            PeerVersions versions) {
        this.versions = versions;
        this.transport = transport;
        this.platform = platform;
        this.loop = platform.loop();
        this.limits = limits;
        this.context = context;
    }

    void send(NodeId to, PeerMessage message) {
        if (!versions.maySend(to, message)) return;
        switch (message) {
            case PeerMessage.Forward forward -> add(to, List.of(partOf(forward)));
            case PeerMessage.ForwardReply reply -> add(to, splitter().split(reply, roomBytes()));
            case PeerMessage.WaitReplies replies -> add(to, splitter().split(replies, roomBytes()));
            case PeerMessage.Published published -> publish(to, published);
            case PeerMessage.PublishedCount count -> {
                // It must not overtake the messages that it counts. The next heartbeat repeats it.
                if (!hasPublishedFor(to)) transport.send(to, count);
            }
            default -> transport.send(to, message);
        }
        context.scheduleTurn();
    }

    /// A large message travels in pieces, and later ones wait behind it.
    private void publish(NodeId to, PeerMessage.Published published) {
        long bytes = (long) published.channel().length + published.message().length;
        if (bytes <= limits.messageBytesMax() && !hasPublishedFor(to))
            transport.send(to, published);
        else
            add(to, List.of(new Part(published, bytes + PUBLISHED_FIELDS_BYTES)));
    }

    private boolean hasPublishedFor(NodeId peer) {
        var queue = queues.get(peer);
        return queue != null && queue.hasPublished();
    }

    private static Part partOf(PeerMessage.Forward forward) {
        long bytes = FORWARD_FIELDS_BYTES;
        for (byte[] command : forward.commands())
            bytes += FORWARD_FIELDS_BYTES + command.length;
        return new Part(forward, bytes);
    }

    private ReplySplitter splitter() {
        return new ReplySplitter(context.writeLimits().frameBytesMax(), limits.entryBytesMax());
    }

    /// Returns how many more bytes of replies may wait, for all nodes together.
    private long roomBytes() {
        long room = (long) limits.peerBufferBytesMax() + context.writeLimits().batchBytesMax();
        for (var queue : queues.values())
            room -= queue.replyBytes();
        return room;
    }

    long heapBytes() {
        return queues.values().stream().mapToLong(PeerQueue::heapBytes).sum();
    }

    boolean hasWaitingMessages() {
        return !queues.isEmpty();
    }

    /// Whether so many replies are on their way that the leader should execute no further write. A
    /// peer that has stopped taking its replies does not count.
    boolean isCongested() {
        if (queues.isEmpty()) return false;
        long bytes = 0;
        for (var queue : queues.values()) {
            if (queue.isMoving(loop.nanoTime())) bytes += queue.replyBytes();
        }
        return bytes >= context.writeLimits().batchBytesMax() / 2;
    }

    void received(NodeId from, PeerMessage.PieceRequest request) {
        var queue = queues.get(from);
        if (queue == null) return;
        queue.received(request, loop.nanoTime());
        sendWaiting();
        context.scheduleTurn();
    }

    /// Drops the messages for this peer, which learns of the loss from the closed link.
    void linkClosed(NodeId peer) {
        queues.remove(peer);
    }

    private void add(NodeId to, List<Part> parts) {
        if (!transport.isLinked(to)) return;
        var queue = queues.computeIfAbsent(to,
                _ -> new PeerQueue(to, transport, limits, this::nextId, loop.nanoTime()));
        for (var part : parts)
            queue.add(part);
        sendWaiting();
    }

    private long nextId() {
        if (lastId == 0) lastId = platform.firstRequestId();
        return ++lastId;
    }

    private void sendWaiting() {
        long now = loop.nanoTime();
        queues.values().removeIf(queue -> queue.sendAll(now));
        if (queues.isEmpty() || isRetryScheduled) return;
        isRetryScheduled = true;
        loop.schedule(RETRY, () -> context.guard(() -> {
            isRetryScheduled = false;
            sendWaiting();
            context.scheduleTurn();
        }));
    }
}
