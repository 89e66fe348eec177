package org.bellwether.node;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongSupplier;
import org.bellwether.api.Limits;
import org.bellwether.api.NodeId;
import org.bellwether.node.ReplySplitter.Part;
import org.bellwether.transport.Frame;
import org.bellwether.transport.PeerCodec;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.Transport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The forwards, replies and large published messages for one peer, which leave in their order.
///
/// A large message is offered first, and sent in pieces as the peer's [MessageAssembler] requests
/// them. Few pieces are in the link's buffer at a time, so heartbeats and appends pass between them.
///
/// The side that gives up such a message closes the links. Only that tells the callers on both nodes
/// that their request or its reply is lost.
final class PeerQueue {
    private static final Logger log = LoggerFactory.getLogger(PeerQueue.class);
    /// A message in pieces is dropped if its other side is silent for this long.
    static final Duration SILENCE_MAX = Duration.ofSeconds(10);
    /// A queue has stopped moving if its peer has taken and requested nothing for this long.
    private static final Duration PAUSE_MAX = Duration.ofSeconds(2);
    private static final int PIECE_BYTES = 256 * 1024;
    /// Pieces wait while the link's buffer holds this much.
    private static final int PIECES_BUFFERED_BYTES = 4 * PIECE_BYTES;
    /// Replies wait while this fraction of a link's buffer is in use. One more frame, the appends
    /// and the published messages fit into the rest.
    private static final int BUSY_SHARE = 16;

    private final NodeId peer;
    private final Transport transport;
    private final Limits limits;
    private final LongSupplier ids;
    private final Deque<Queued> waiting = new ArrayDeque<>();
    /// The message before all waiting ones.
    private @Nullable Transfer transfer;
    private long replyBytes;
    /// The size of the waiting published messages.
    private long publishedBytes;
    private boolean hasDropped;
    private long movedNanos;

    private record Queued(Part part, boolean isInPieces) {
        long replyBytes() {
            return part.message() instanceof PeerMessage.Forward
                    ? 0
                    : part.bytes() - publishedBytes();
        }

        long publishedBytes() {
            return part.message() instanceof PeerMessage.Published ? part.bytes() : 0;
        }
    }

    /// A message that was offered.
    private static final class Transfer {
        final long id;
        final Frame frame;
        final long replyBytes;
        final boolean isPublished;
        int sentBytes;
        int requestedBytes;

        Transfer(long id, Queued queued) {
            this.id = id;
            this.frame = PeerCodec.encode(queued.part.message(), (int) queued.replyBytes());
            this.replyBytes = queued.replyBytes();
            this.isPublished = queued.publishedBytes() > 0;
        }
    }

    /// @param ids returns an unused ID for a message in pieces
    PeerQueue(NodeId peer, Transport transport, Limits limits,
            LongSupplier ids, long nowNanos) {
        this.peer = peer;
        this.transport = transport;
        this.limits = limits;
        this.ids = ids;
        this.movedNanos = nowNanos;
    }

    void add(Part part) {
        var queued = new Queued(part, part.bytes() > limits.entryBytesMax());
        if (queued.publishedBytes() > 0 && publishedBytes > limits.peerMessagesBytesMax()) {
            if (!hasDropped)
                log.warn("published messages for node {} are dropped, because {} bytes"
                        + " are waiting for it; check that node and the network",
                        peer, publishedBytes);
            hasDropped = true;
            return;
        }
        waiting.addLast(queued);
        replyBytes += queued.replyBytes();
        publishedBytes += queued.publishedBytes();
    }

    /// Whether a published message has not left completely.
    boolean hasPublished() {
        return publishedBytes > 0 || transfer != null && transfer.isPublished;
    }

    /// Returns the size of the replies that have not left completely.
    long replyBytes() {
        return replyBytes;
    }

    /// Leaves out forwards, whose writes are counted until they are answered.
    long heapBytes() {
        return replyBytes + publishedBytes
                + (transfer != null && transfer.isPublished ? transfer.frame.bytes() : 0);
    }

    boolean isMoving(long nowNanos) {
        return nowNanos - movedNanos < PAUSE_MAX.toNanos();
    }

    void received(PeerMessage.PieceRequest request, long nowNanos) {
        if (transfer == null || transfer.id != request.id()) return;
        // The request has waited during a pause of this node, and the peer may have given up since.
        if (isAbandoned(nowNanos)) return;
        transfer.requestedBytes = Math.min(request.untilBytes(), transfer.frame.bytes());
        movedNanos = nowNanos;
    }

    /// Sends as much as the link and the peer take now.
    ///
    /// @return whether this queue has ended, because it is empty or has closed its link
    boolean sendAll(long nowNanos) {
        if (isAbandoned(nowNanos)) {
            log.warn("reconnecting to node {}, because a large message for it has stalled", peer);
            transport.reconnect(peer);
            return true;
        }
        while (finishTransfer() && !waiting.isEmpty() && mayLeave(waiting.getFirst())) {
            var next = waiting.removeFirst();
            publishedBytes -= next.publishedBytes();
            movedNanos = nowNanos;
            if (next.isInPieces) {
                transfer = new Transfer(ids.getAsLong(), next);
                transport.send(peer,
                        new PeerMessage.PieceOffer(transfer.id, transfer.frame.bytes()));
            } else {
                replyBytes -= next.replyBytes();
                transport.send(peer, next.part.message());
            }
        }
        return transfer == null && waiting.isEmpty();
    }

    /// Forwards need no back-pressure here, because only few are unanswered at a time.
    private boolean mayLeave(Queued next) {
        return next.part.message() instanceof PeerMessage.Forward
                || transport.bytesWaiting(peer) < limits.peerBufferBytesMax() / BUSY_SHARE;
    }

    private boolean isAbandoned(long nowNanos) {
        return transfer != null && nowNanos - movedNanos > SILENCE_MAX.toNanos();
    }

    /// Sends the requested pieces.
    ///
    /// @return whether the next message may follow
    private boolean finishTransfer() {
        var current = transfer;
        if (current == null) return true;
        while (current.sentBytes < current.requestedBytes
                && transport.bytesWaiting(peer) < PIECES_BUFFERED_BYTES) {
            int from = current.sentBytes;
            current.sentBytes = Math.min(from + PIECE_BYTES, current.requestedBytes);
            transport.send(peer, new PeerMessage.Piece(current.id, from,
                    current.frame.copy(from, current.sentBytes)));
        }
        if (current.sentBytes < current.frame.bytes()) return false;
        replyBytes -= current.replyBytes;
        transfer = null;
        return true;
    }
}
