package org.bellwether.machine;

import org.bellwether.api.Limits;

/// The limits of one write that the leader executes. They are no rules: a write that exceeds one is
/// dropped before anything is appended.
///
/// @param requests   for each command of a script; see [Limits#forWritesOf]
/// @param pieceBytes the size of the pieces of a large write
public record WriteLimits(Limits requests, int pieceBytes) {
    /// A write may change one row for so many bytes of its limit. A row takes about twice as many of
    /// the heap.
    private static final int BYTES_PER_ROW = 128;

    /// Returns the limit for the mutations, and again for the reply.
    int bytesMax() {
        return requests.batchBytesMax();
    }

    /// Returns the limit for the changed rows, which the leader and each replica hold in memory.
    long rowBytesMax() {
        return Math.max(bytesMax(), Limits.CHANGED_BYTES_MAX);
    }

    int rowsMax() {
        return bytesMax() / BYTES_PER_ROW;
    }
}
