package org.bellwether.node.writes;

import java.util.ArrayDeque;
import java.util.Deque;
import org.bellwether.machine.MutationPayload;
import org.bellwether.machine.OpenEntry;
import org.bellwether.storage.Stamp;

/// Mutations that are too large for one entry, on their way into the log. Until the last entry is
/// appended they have no effect, so their writes can be executed again.
final class PiecedEntry {
    final ExecutedWrites writes;
    /// Whether the last write, which is the large one, only removes data.
    final boolean onlyRemoves;
    private final Stamp stamp;
    private final long bytes;
    private final Deque<byte[]> left;
    private int appended;

    PiecedEntry(OpenEntry.Executed executed, ExecutedWrites writes, boolean onlyRemoves) {
        this.onlyRemoves = onlyRemoves;
        this.writes = writes;
        this.stamp = executed.stamp();
        this.bytes = executed.bytes();
        this.left = new ArrayDeque<>(executed.mutations());
    }

    /// Whether only the last entry is left, which applies the pieces.
    boolean isAtEnd() {
        return left.isEmpty();
    }

    /// Returns the payload of the next entry before the last one.
    byte[] nextPiece() {
        return MutationPayload.piece(appended++, left.removeFirst());
    }

    byte[] lastPiece(byte[] receipts) {
        return MutationPayload.lastPiece(stamp, appended, bytes, receipts);
    }

    long leftBytes() {
        return (long) left.size() * nextBytes();
    }

    /// Returns the size of the next piece.
    int nextBytes() {
        return isAtEnd() ? 0 : left.getFirst().length;
    }
}
