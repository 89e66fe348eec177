package org.bellwether.node;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.bellwether.api.NodeId;
import org.bellwether.memory.MemoryPool;
import org.bellwether.memory.Reservation;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.loop.Loop;
import org.bellwether.transport.BadFrameException;
import org.bellwether.transport.PeerCodec;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.Transport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Requests and joins the pieces of the large messages that peers offer ([PeerQueue]).
///
/// Offers are accepted in their order, when there is memory. The incomplete messages of all peers,
/// and the writes from such messages that are not answered yet, are together at most as large as one
/// write may be. A single message may be larger.
///
/// A message holds its reservation until it is decoded or dropped, and a write until its reply.
final class MessageAssembler {
    private static final Logger log = LoggerFactory.getLogger(MessageAssembler.class);
    /// Bytes that are requested ahead of those that have arrived.
    private static final int WINDOW_BYTES = 4 * 1024 * 1024;
    /// While a message is decoded, it exists as a frame and as objects.
    private static final int COPIES = 2;

    private final Transport transport;
    private final Loop loop;
    private final NodeContext context;
    private final int messageBytesMax;
    private final MemoryPool pool;
    private final BooleanSupplier areClientsBehind;
    /// In the order of the offers.
    private final Map<NodeId, Incoming> incoming = new LinkedHashMap<>();
    /// The memory of the assembled forwards that have no reply yet.
    private final Map<ForwardId, Reservation> unanswered = new HashMap<>();

    private record ForwardId(NodeId origin, long id) {}

    private static final class Incoming {
        final PeerMessage.PieceOffer offer;
        final Reservation memory;
        /// Null until the offer is accepted.
        @Nullable
        ByteBuffer frame;
        long heardNanos;

        Incoming(PeerMessage.PieceOffer offer, MemoryPool pool) {
            this.offer = offer;
            this.memory = new Reservation(pool);
            memory.enqueue(() -> {});
        }
    }

    /// @param messageBytesMax  a larger offer is ignored
    /// @param areClientsBehind whether this node's clients must first read earlier large replies
    MessageAssembler(Transport transport, Loop loop, NodeContext context, int messageBytesMax,
            BooleanSupplier areClientsBehind) {
        this.transport = transport;
        this.loop = loop;
        this.context = context;
        this.pool = new MemoryPool(context.memory());
        this.messageBytesMax = messageBytesMax;
        this.areClientsBehind = areClientsBehind;
    }

    long heapBytes() {
        return pool.bytes();
    }

    void received(NodeId from, PeerMessage.PieceOffer offer) {
        // The offer joins the queue before the one that it replaces leaves, so the timeout runs on.
        boolean isValid = offer.bytes() > 0 && offer.bytes() <= messageBytesMax;
        var message = isValid ? new Incoming(offer, pool) : null;
        drop(from);
        if (message == null) return;
        incoming.put(from, message);
        acceptOffers();
    }

    /// Returns the message that this piece completes; null if there is none.
    @Nullable
    PeerMessage received(NodeId from, PeerMessage.Piece piece) {
        var message = incoming.get(from);
        if (message == null || message.offer.id() != piece.id()) return null;
        var frame = message.frame;
        if (frame == null || piece.offset() != frame.position()
                || piece.content().length > frame.remaining()) {
            abandon(from, "has an unexpected piece");
            return null;
        }
        message.heardNanos = loop.nanoTime();
        if (frame.put(piece.content()).hasRemaining()) {
            request(from, message);
            return null;
        }
        drop(from);
        return decode(from, frame.flip());
    }

    private @Nullable PeerMessage decode(NodeId from, ByteBuffer frame) {
        try {
            var message = PeerCodec.decode(frame);
            if (message instanceof PeerMessage.Forward forward && !forward.commands().isEmpty()) {
                unanswered.computeIfAbsent(new ForwardId(from, forward.id()),
                        _ -> new Reservation(pool)).resize(frame.limit());
            }
            return message;
        } catch (BadFrameException corrupt) {
            abandon(from, "is corrupt: " + corrupt.getMessage());
            return null;
        }
    }

    /// Called for each reply that this node sends. A large write is alone in its forward.
    void replied(NodeId to, PeerMessage.ForwardReply reply) {
        var memory = unanswered.isEmpty() ? null : unanswered.remove(new ForwardId(to, reply.id()));
        if (memory != null) memory.release();
    }

    /// Drops the incomplete message of a peer whose link has closed, or was replaced.
    void linkClosed(NodeId peer) {
        drop(peer);
    }

    private void abandon(NodeId peer, String problem) {
        log.warn("reconnecting to node {}, because a large message from it {}", peer, problem);
        drop(peer);
        transport.reconnect(peer);
    }

    private void drop(NodeId peer) {
        var message = incoming.remove(peer);
        if (message != null) message.memory.release();
    }

    /// Accepts the offers for which there is memory by now.
    void acceptOffers() {
        if (incoming.isEmpty() || areClientsBehind.getAsBoolean()) return;
        long heldBytes = 0;
        for (var memory : unanswered.values())
            heldBytes += memory.bytes();
        for (var entry : incoming.entrySet()) {
            var message = entry.getValue();
            boolean isAlone = heldBytes == 0;
            heldBytes += message.offer.bytes();
            if (message.frame != null) continue;
            if (!isAlone && heldBytes > context.writeLimits().requestBytesMax()) return;
            if (!message.memory.tryTake((long) COPIES * message.offer.bytes(), loop.nanoTime()))
                return;
            message.frame = ByteBuffer.allocate(message.offer.bytes());
            message.heardNanos = loop.nanoTime();
            request(entry.getKey(), message);
        }
    }

    /// Repeats the requests, which are lost when the link in their direction closes.
    void onHeartbeat(long nowNanos) {
        new LinkedHashMap<>(incoming).forEach((peer, message) -> {
            boolean isSilent = nowNanos - message.heardNanos > PeerQueue.SILENCE_MAX.toNanos();
            if (message.frame != null && isSilent) abandon(peer, "has stalled");
        });
        incoming.forEach(this::request);
    }

    private void request(NodeId from, Incoming message) {
        int untilBytes = message.frame == null ? 0 : message.frame.position() + WINDOW_BYTES;
        context.send(from, new PeerMessage.PieceRequest(message.offer.id(), untilBytes));
    }
}
