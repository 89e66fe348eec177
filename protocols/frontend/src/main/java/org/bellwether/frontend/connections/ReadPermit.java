package org.bellwether.frontend.connections;

import org.bellwether.frontend.connections.ClientMemory.Client;
import org.jspecify.annotations.Nullable;

/// Chooses the one connection that may read requests while memory is scarce, although its client does not read the
/// replies. So each client can complete its pipeline, where otherwise all would hold a part of theirs.
///
/// A turn lasts until the connection has released the memory that it took in this turn. Otherwise the pipelines of slow
/// clients would add up. A client that stops, or that takes too long, loses its turn.
final class ReadPermit {
    static final long STANDSTILL_NANOS_MAX = 1_000_000_000L;
    static final long TURN_NANOS_MAX = 5_000_000_000L;
    /// A connection makes progress when its memory grows or shrinks by this much.
    static final int PROGRESS_BYTES = 64 * 1024;

    private @Nullable Client current;
    private boolean readsReplies;
    private long startNanos;
    private long startBytes;
    private long progressNanos;
    private long progressBytes;

    /// Whether it is the turn of this connection. A connection that must wait asks again later.
    @SuppressWarnings("ReferenceEquality")
    boolean tryTake(Client client, long nowNanos) {
        if (client != current) {
            if (current != null && !isOver(current.recount(), nowNanos)) return false;
            current = client;
            startNanos = nowNanos;
            startBytes = client.recount();
            progressNanos = nowNanos;
            progressBytes = startBytes;
        }
        readsReplies = false;
        return true;
    }

    private boolean isOver(long bytes, long nowNanos) {
        if (Math.abs(bytes - progressBytes) >= PROGRESS_BYTES) {
            progressNanos = nowNanos;
            progressBytes = bytes;
        }
        return readsReplies && bytes <= startBytes
                || nowNanos - progressNanos > STANDSTILL_NANOS_MAX
                || nowNanos - startNanos > TURN_NANOS_MAX;
    }

    /// Called when a client reads its replies again, or has disconnected.
    @SuppressWarnings("ReferenceEquality")
    void onRepliesRead(Client client) {
        if (client == current) readsReplies = true;
    }
}
