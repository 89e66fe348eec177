package org.bellwether.resp.connection;

import org.bellwether.frontend.connections.ClientMemory;
import org.bellwether.resp.config.RespBounds;

/// Limits the reads that one connection runs at the same time. A read whose reply does not fit into
/// memory is refused, so few large values are read together.
final class ReadWindow {
    /// Limit for the expected replies if memory is scarce, unless it is a single read.
    private static final int SCARCE_REPLIES_BYTES = 64 * 1024;

    private final RespBounds bounds;
    private final ClientMemory allClients;
    private int keys;
    /// The size of a reply for each key, as far as recent ones tell.
    private long bytesPerKey;

    ReadWindow(RespBounds bounds, ClientMemory allClients) {
        this.bounds = bounds;
        this.allClients = allClients;
    }

    boolean hasRoom() {
        long expected = keys * bytesPerKey;
        return keys < bounds.readsMax() && (expected < SCARCE_REPLIES_BYTES
                || (expected < bounds.unsentBytesMax() && !allClients.isScarce()));
    }

    void onStarted(int keyCount) {
        keys += keyCount;
    }

    void onReplied(int keyCount, long resultBytes) {
        if (keyCount == 0) return;
        keys -= keyCount;
        bytesPerKey = Math.max(keyCount == 1 ? resultBytes : resultBytes / keyCount,
                bytesPerKey - bytesPerKey / 8);
    }
}
