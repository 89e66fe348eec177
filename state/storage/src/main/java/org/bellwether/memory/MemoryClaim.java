package org.bellwether.memory;

import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.jspecify.annotations.Nullable;

/// The memory of one long write, read or entry, which grows with the work. See [MemoryAccount].
///
/// *Threads.* The work calls [#tryHold] or [#hold]; the event loop calls the rest.
public final class MemoryClaim {
    private final MemoryAccount account;
    private long bytes;
    /// The estimate for the second try; 0 during the first.
    private long neededBytes;
    /// Held from the start of the wait for the second try, so that other work gives way.
    private long reservedBytes;
    private @Nullable Long waitsSinceNanos;
    private long refusedBytes;
    private long availableBytes;
    private boolean isClosed;

    public MemoryClaim(MemoryAccount account) {
        this.account = account;
        account.measure();
    }

    /// Sets the memory of the work.
    ///
    /// @return false if the node lacks it; the work must then be dropped
    public synchronized boolean tryHold(long wanted) {
        long available = Math.max(MemoryBudget.SMALL_WORK_BYTES, account.freeBytes() + bytes);
        if (wanted > available) {
            refusedBytes = wanted;
            availableBytes = available;
            return false;
        }
        hold(wanted);
        return true;
    }

    /// Sets the memory of work that cannot be dropped, such as a committed entry. Other claims then fail.
    public synchronized void hold(long wanted) {
        long next = isClosed ? 0 : Math.max(wanted, reservedBytes);
        account.claimedBytes.addAndGet(next - bytes);
        bytes = next;
    }

    synchronized long bytes() {
        return bytes;
    }

    /// Whether [#tryHold] has failed in this try.
    public synchronized boolean hasFailed() {
        return refusedBytes > 0;
    }

    /// Called when the work has ended because this claim [has failed][#hasFailed].
    ///
    /// @param what         names the request in an error
    /// @param requestBytes of the request itself, which no wait frees
    /// @return the outcome of the request; null if it runs again when it [may start][#mayStart]
    public synchronized @Nullable Outcome rejection(String what, long requestBytes) {
        long possible = account.budget().sharedBytes() - account.bytes(MemoryUse.DATA)
                - requestBytes;
        if (neededBytes == 0 && refusedBytes <= possible) {
            neededBytes = Math.min(2 * refusedBytes, possible - 2 * MemoryBudget.SMALL_WORK_BYTES);
            neededBytes = Math.max(neededBytes, refusedBytes);
            refusedBytes = 0;
            hold(0);
            account.repeating.addLast(this);
            account.waits++;
            return null;
        }
        account.rejections++;
        // An idle node still holds the end of its log, and its last commits.
        boolean isTooLarge = refusedBytes > possible - 3 * MemoryBudget.SMALL_WORK_BYTES;
        return isTooLarge
                ? new Outcome.Refused(new Refusal.OverLimit(what, refusedBytes, availableBytes,
                        "bytes of memory"))
                : new Outcome.Overloaded(Outcome.Busy.FULL,
                        "other requests leave too little memory for this " + what);
    }

    /// Whether the work may start. A second try waits for its turn, and for its memory.
    public synchronized boolean mayStart(long nowNanos) {
        if (neededBytes == 0) return true;
        if (waitsSinceNanos == null) waitsSinceNanos = nowNanos;
        if (nowNanos - waitsSinceNanos >= MemoryAccount.PATIENCE_NANOS) return true;
        if (!equals(account.repeating.peekFirst())) return false;
        reservedBytes = neededBytes;
        hold(0);
        return account.freeBytes() >= 0;
    }

    /// Releases the memory. Work that is still running cannot take it again.
    public synchronized void close() {
        isClosed = true;
        hold(0);
        account.repeating.remove(this);
    }
}
