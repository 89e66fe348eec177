package org.bellwether.resp.connection;

import org.bellwether.api.Outcome;
import org.bellwether.resp.protocol.ReceivedBytes;

/// The part of one connection in [GetBatches].
final class BatchedGets {

    private static final int UNSENT_BYTES_MAX = 16 * 1024;
    /// A client whose reads did not suit a batch probably sends more of that kind.
    private static final int BATCHES_SKIPPED = 64;
    /// The threads of a client can share a connection. In batches, their reads would wait for each
    /// other's round trips.
    private static final int BATCHES_SKIPPED_IF_SHARED = 4096;

    private final ConnectionParts parts;
    private final ConnectionStore store;
    private final RequestReader reader;
    private final FlowControl flow;
    private int batchesToSkip;

    BatchedGets(ConnectionStore store, RequestReader reader, FlowControl flow) {
        this.parts = store.parts();
        this.store = store;
        this.reader = reader;
        this.flow = flow;
    }

    ConnectionParts parts() {
        return parts;
    }

    /// Returns false if the connection must read the requests as usual.
    boolean join(GetBatches batches, ReceivedBytes bytes) {
        if (reader.isBatched()) batchesToSkip = BATCHES_SKIPPED_IF_SHARED;
        if (!bytes.hasOnlyGets()) return false;
        if (batchesToSkip > 0) {
            batchesToSkip--;
            return false;
        }
        boolean isIdle = !parts.life().isEnding() && flow.isIdle()
                && parts.output().unsentBytes() < UNSENT_BYTES_MAX
                && parts.output().channel().isWritable();
        if (!isIdle || !batches.add(this, bytes, parts.input().lastReadNanos())) return false;
        reader.beginBatch(bytes);
        return true;
    }

    boolean awaits(ReceivedBytes gets) {
        return !parts.life().isClosed() && reader.isBatched(gets);
    }

    void onAnswered() {
        reader.endBatch(true);
        if (parts.life().isEnding() || reader.hasUnparsed() || !parts.input().isReading())
            parts.turn().request();
    }

    /// The requests are read as usual, at the end of the turn.
    void onRefused(Outcome confirmation) {
        reader.endBatch(false);
        store.onIdle();
        store.noteOutcome(confirmation);
        batchesToSkip = BATCHES_SKIPPED;
        parts.turn().request();
    }

    /// Starts the requests that wait for a batch, because the connection ends.
    void leave() {
        if (!reader.isBatched()) return;
        reader.endBatch(false);
        reader.readOn();
    }
}
