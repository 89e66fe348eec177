package org.bellwether.memory;

/// Holds back the first request of a queue until the [MemoryAccount] has room for it. Used on the
/// event loop.
public final class MemoryGate {
    /// While work is running, which will free its memory.
    private static final long BUSY_PATIENCE_NANOS = 3 * MemoryAccount.PATIENCE_NANOS;
    /// After this time, the requests that hold the memory probably wait for this one. It then passes,
    /// and the exhausted account rejects some of them.
    private static final long DEADLOCK_NANOS = 5 * MemoryAccount.PATIENCE_NANOS;
    /// The same while work is running, because other work can follow it without a pause.
    private static final long STARVATION_NANOS = 20 * MemoryAccount.PATIENCE_NANOS;

    private final MemoryAccount account;
    private boolean isClosed;
    private long closedNanos;

    public MemoryGate(MemoryAccount account) {
        this.account = account;
    }

    /// Called when no request waits, so that the next one does not inherit the time of one that has gone.
    public void onQueueEmpty() {
        isClosed = false;
    }

    /// Whether the request may be received now. Otherwise the caller asks again at the next tick.
    ///
    /// @param isAlone whether no earlier request of the queue holds memory. Then it may
    ///                exceed the budget after a while
    public boolean admits(long bytes, boolean isAlone, long nowNanos) {
        account.measure();
        // Further requests leave room for the first one to be executed and applied.
        long needed = isAlone ? bytes : bytes + account.budget().commandBytes();
        boolean fits = account.repeating.isEmpty() && needed <= account.freeBytes();
        if (!fits && !isClosed) {
            closedNanos = nowNanos;
            account.waits++;
        }
        boolean isIdle = account.claimedBytes.get() == 0;
        long waitedNanos = nowNanos - closedNanos;
        boolean isOverdue = isAlone
                && waitedNanos >= (isIdle ? MemoryAccount.PATIENCE_NANOS : BUSY_PATIENCE_NANOS);
        // If no other request holds much, waiting frees nothing.
        boolean mayOverdraw = !account.isExhaustedBy(bytes) || !account.holdsLargeRequests()
                || waitedNanos >= (isIdle ? DEADLOCK_NANOS : STARVATION_NANOS);
        isClosed = !fits && !(isOverdue && mayOverdraw);
        return !isClosed;
    }
}
