package org.bellwether.transport;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// A connection in one direction between two nodes of a [MemoryNetwork].
///
/// It is opened by a handshake, as in a real network: first the receiver is notified, then the sender, and only then
/// can the sender send. If a connection was closed because the receiver was too slow, the new one carries messages
/// only after the receiver has processed the old ones.
final class MemoryLink {
    private final MemoryTransport from;
    private final MemoryTransport to;
    /// Bytes that were sent and are not received yet.
    private final AtomicInteger bytesInTransit = new AtomicInteger();
    /// Messages of this event-loop turn. Only used on the sender's event loop.
    private List<byte[]> outbox = new ArrayList<>();
    /// Only used on the receiver's event loop.
    private boolean receiving;
    /// Tells a sender that is notified late that the connection was closed again.
    private volatile boolean closed;

    MemoryLink(MemoryTransport from, MemoryTransport to) {
        this.from = from;
        this.to = to;
    }

    MemoryTransport from() {
        return from;
    }

    MemoryTransport to() {
        return to;
    }

    boolean joins(MemoryTransport sender, MemoryTransport receiver) {
        return from.equals(sender) && to.equals(receiver);
    }

    boolean isClosed() {
        return closed;
    }

    void open() {
        to.loop().execute(() -> {
            receiving = true;
            to.connected(from.self());
            from.loop().execute(() -> from.up(this));
        });
    }

    /// Called on the receiver's event loop.
    void stopReceiving() {
        receiving = false;
    }

    void close() {
        closed = true;
        to.loop().execute(() -> {
            receiving = false;
            to.disconnected(from.self());
        });
        from.loop().execute(() -> from.down(this));
    }

    int bytesInTransit() {
        return bytesInTransit.get();
    }

    /// Whether this many more bytes are within the limit.
    boolean hasRoom(int more, int bytesMax) {
        return bytesInTransit.get() + more <= bytesMax;
    }

    /// @return false if too many bytes are in transit, and the connection must be closed
    boolean add(byte[] frame, int bytesMax) {
        outbox.add(frame);
        return bytesInTransit.addAndGet(frame.length) <= bytesMax;
    }

    void flush() {
        var frames = outbox;
        outbox = new ArrayList<>();
        to.loop().execute(() -> {
            for (byte[] frame : frames) {
                bytesInTransit.addAndGet(-frame.length);
                if (receiving) to.received(from.self(), decode(frame));
            }
        });
    }

    private static PeerMessage decode(byte[] frame) {
        try {
            return PeerCodec.decode(ByteBuffer.wrap(frame));
        } catch (BadFrameException bug) {
            throw new IllegalStateException("PeerCodec cannot decode its own message", bug);
        }
    }
}
