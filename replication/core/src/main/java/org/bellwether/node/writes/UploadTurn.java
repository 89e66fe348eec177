package org.bellwether.node.writes;

import java.time.Duration;
import java.util.Collection;
import org.bellwether.node.requests.PendingWrite;

/// Postpones a slow write for up to a second, while the pieces of large values are arriving. A value
/// takes dozens of round trips, and would time out if each waited behind all slow writes. Pieces
/// change no key, so they may overtake.
final class UploadTurn {
    private static final long TURN_NANOS = Duration.ofSeconds(1).toNanos();
    /// The next pieces of a value follow within this time.
    private static final long GAP_NANOS = Duration.ofMillis(200).toNanos();

    private final Inbox inbox;
    private final Runnable onReordered;
    private boolean isRunning;
    private long beganNanos;
    private long lastPieceNanos;

    UploadTurn(Inbox inbox, Runnable onReordered) {
        this.inbox = inbox;
        this.onReordered = onReordered;
    }

    /// Called before a slow write starts. While it is the uploads' turn, puts the writes back into
    /// the inbox, and moves all pieces in front of them.
    ///
    /// @param taken that write, and some behind it
    /// @return false if the caller keeps the writes, and may start the slow one
    boolean tryPostpone(Collection<PendingWrite> taken, long nowNanos) {
        boolean hasPieces = taken.stream().anyMatch(UploadTurn::mayOvertake)
                || inbox.contains(UploadTurn::mayOvertake);
        updateTurn(hasPieces, nowNanos);
        if (!isRunning) return false;
        inbox.putFirst(taken);
        inbox.putFirst(inbox.take(UploadTurn::mayOvertake));
        if (hasPieces) onReordered.run();
        return true;
    }

    /// A turn begins with a piece, and ends at a gap between pieces, or when its time is over.
    private void updateTurn(boolean hasPieces, long nowNanos) {
        if (hasPieces) lastPieceNanos = nowNanos;
        if (!isRunning) beganNanos = nowNanos;
        boolean expectsPieces = hasPieces || isRunning && nowNanos - lastPieceNanos < GAP_NANOS;
        isRunning = expectsPieces && nowNanos - beganNanos < TURN_NANOS;
    }

    private static boolean mayOvertake(PendingWrite write) {
        return write.command.isPiece && !write.isSlow;
    }
}
