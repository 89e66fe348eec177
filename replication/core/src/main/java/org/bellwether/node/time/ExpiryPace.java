package org.bellwether.node.time;

import org.bellwether.api.Limits;

/// Decides when a leader removes the next expired rows. Usually that is at each tick. If very many keys expire together,
/// that would take most of the time of all nodes, although the keys are absent already. So their rows go at a tenth of
/// the rate while clients write, and sooner if the tables would grow otherwise.
public final class ExpiryPace {
    static final int SLOW_TICKS = 10;
    /// Clients count as writing for so long after an entry, because a removal delays their next one.
    static final int QUIET_TICKS = 3;

    private long removalIndex;
    private long ticksSinceRemoval;
    private boolean hasBacklog;
    private long keysBeforeRemoval;
    private long seenIndex;
    private long ticksSinceOtherEntry;

    /// Called at each tick.
    ///
    /// @param lastIndex of the log
    void tick(long lastIndex) {
        ticksSinceRemoval++;
        ticksSinceOtherEntry = lastIndex > seenIndex ? 0 : ticksSinceOtherEntry + 1;
        seenIndex = lastIndex;
    }

    /// Returns the index of the last removal. The next one waits until it is applied.
    long removalIndex() {
        return removalIndex;
    }

    /// @param keys number of rows in the tables, which have applied the last removal
    boolean isDue(long keys) {
        return !hasBacklog || ticksSinceOtherEntry >= QUIET_TICKS || ticksSinceRemoval >= SLOW_TICKS
                || keys >= keysBeforeRemoval - Limits.DUE_KEYS_MAX / 2;
    }

    /// The leader has appended an entry that removes expired rows.
    ///
    /// @param isFull whether more rows may have expired than the entry names
    /// @param keys   number of rows in the tables before it
    void removed(long index, boolean isFull, long keys) {
        removalIndex = index;
        seenIndex = index;
        ticksSinceRemoval = 0;
        hasBacklog = isFull;
        keysBeforeRemoval = keys;
    }
}
