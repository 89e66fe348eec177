package org.bellwether.node.writes;

import java.time.Duration;
import java.util.Collection;
import java.util.function.Predicate;
import org.bellwether.node.requests.PendingWrite;

/// Gives the pieces of large values some time before each slow write. A value takes dozens of round
/// trips, and would time out if each waited behind all slow writes. Pieces change no key, so they may
/// overtake.
final class UploadTurn {
    private static final long TURN_NANOS = Duration.ofSeconds(1).toNanos();
    /// The next pieces of a value follow within this time.
    private static final long GAP_NANOS = Duration.ofMillis(200).toNanos();

    private final Inbox inbox;
    private final Runnable onReordered;
    private boolean isRunning;
    private long beganNanos;
    private long pieceNanos;

    UploadTurn(Inbox inbox, Runnable onReordered) {
        this.inbox = inbox;
        this.onReordered = onReordered;
    }

    /// Called before a slow write starts.
    ///
    /// @param taken that write, and some behind it
    /// @return true if they have returned to the inbox
    boolean delays(Collection<PendingWrite> taken, long nowNanos) {
        Predicate<PendingWrite> overtakes = write -> write.command.isPiece && !write.isSlow;
        boolean hasPieces = taken.stream().anyMatch(overtakes) || inbox.contains(overtakes);
        if (hasPieces) pieceNanos = nowNanos;
        if (!isRunning) beganNanos = nowNanos;
        isRunning = (hasPieces || isRunning && nowNanos - pieceNanos < GAP_NANOS)
                && nowNanos - beganNanos < TURN_NANOS;
        if (!isRunning) return false;
        inbox.putFirst(taken);
        inbox.putFirst(inbox.take(overtakes));
        if (hasPieces) onReordered.run();
        return true;
    }
}
