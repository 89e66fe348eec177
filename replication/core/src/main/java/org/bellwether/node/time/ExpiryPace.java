package org.bellwether.node.time;

import org.bellwether.api.Limits;
import org.bellwether.machine.OpenEntry;

/// Decides when a leader removes the next expired rows, by one balance: the work that it *owes*.
///
/// Writes owe twice the work that their own rows will take to remove, and pay before the next entry.
/// So removals keep up with any load, and a backlog shrinks. A debt ends when nothing has expired.
///
/// Ticks remove rows while the balance is not negative. A full entry is paid in advance, and ticks
/// earn it back: at once on a quiet cluster, and at a tenth of the rate while clients write. So very
/// many keys that expire together, and are absent already, take little time from clients.
///
/// The unit of work is that of [OpenEntry#expiryWork]: the removal of one small key.
public final class ExpiryPace {
    static final int SLOW_TICKS = 10;
    /// Clients count as writing for so long after an entry, because a removal delays their next one.
    static final int QUIET_TICKS = 3;
    /// Up to this debt, writes alternate with removals, so that one large write holds up no others.
    static final int DEBT_MAX = 32 * 1024;
    /// A smaller debt is not worth an entry.
    private static final int DEBT_MIN = 64;
    /// The loop removes so many rows in a few milliseconds.
    private static final int PAYMENT_ROWS_MAX = 4 * Limits.DUE_KEYS_MAX;

    private long debt;
    private long removalIndex;
    private long ticksSinceWrite = QUIET_TICKS;

    /// Called at each tick. Returns whether the tick may remove rows.
    boolean tick() {
        int earned = ++ticksSinceWrite > QUIET_TICKS
                ? Limits.DUE_KEYS_MAX
                : Math.ceilDiv(Limits.DUE_KEYS_MAX, SLOW_TICKS);
        if (debt < 0) debt = Math.min(0, debt + earned);
        return debt >= 0;
    }

    /// Returns the index of the last removal. That of a tick waits until it is applied.
    long removalIndex() {
        return removalIndex;
    }

    /// A tick has appended a removal.
    ///
    /// @param isFull whether more rows may have expired than the entry names
    void removedAtTick(long index, boolean isFull) {
        removalIndex = index;
        if (isFull) debt -= Limits.DUE_KEYS_MAX;
    }

    /// The leader appends writes whose rows will take this work to remove.
    public void wrote(long work) {
        ticksSinceWrite = 0;
        debt += 2 * work;
    }

    /// Returns how many expired rows to remove before the next writes.
    public int rowsOwed() {
        return debt < DEBT_MIN ? 0 : (int) Math.min(debt, PAYMENT_ROWS_MAX);
    }

    /// The leader has appended a removal for [#rowsOwed].
    public void paid(long index, long work) {
        removalIndex = index;
        debt = Math.max(0, debt - Math.max(1, work));
    }

    /// Ends the debt, because no row can be removed.
    public void forgive() {
        debt = Math.min(0, debt);
    }

    /// Whether the next writes must wait for further removals.
    public boolean holdsWrites() {
        return debt > DEBT_MAX;
    }
}
