package org.bellwether.memory;

import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.jspecify.annotations.Nullable;

/// Memory that one holder has taken from a [MemoryPool], until that holder [releases][#release] it.
///
/// * A request or a message knows its size. It [joins the queue][#enqueue], and then
///   [takes][#tryTake] all its memory at once, so it never waits while it holds a part.
/// * A write or a read learns its size while it runs, and [grows][#tryResize]. If that fails, it
///   gives everything back, and [joins the queue for a second try][#retryOrReject].
///
/// *Threads.* Any thread may resize a reservation. The event loop calls the other methods.
public final class Reservation {
    private final MemoryPool pool;
    private final MemoryAccount account;
    private long bytes;
    private boolean isReleased;
    private long refusedBytes;
    private long availableBytes;
    /// The estimate for the second try; 0 during the first.
    private long neededBytes;
    /// A second try keeps its estimate from the start of its turn, so that other work gives way.
    private long bytesMin;
    private @Nullable Long waitsSinceNanos;

    public Reservation(MemoryPool pool) {
        this.pool = pool;
        this.account = pool.account;
    }

    public synchronized long bytes() {
        return bytes;
    }

    /// @param onTurn is run by [MemoryPool#wakeWaiting] while this is the first in the queue
    public void enqueue(Runnable onTurn) {
        pool.enqueue(this, onTurn);
    }

    /// Takes the memory and leaves the queue, if this is the first in it and the node has room.
    public boolean tryTake(long wanted, long nowNanos) {
        if (!pool.isFirst(this) || !pool.admits(wanted, nowNanos)) return false;
        pool.queue.remove(this);
        resize(wanted);
        return true;
    }

    /// Sets the size even beyond the budget. Other reservations then cannot grow.
    public synchronized void resize(long wanted) {
        long next = isReleased ? 0 : Math.max(wanted, bytesMin);
        pool.bytes.addAndGet(next - bytes);
        bytes = next;
    }

    /// Sets the size if the node has room. Otherwise the holder must drop its work.
    public synchronized boolean tryResize(long wanted) {
        long available = Math.max(MemoryBudget.SMALL_WORK_BYTES, account.freeBytes() + bytes);
        if (wanted > available) {
            refusedBytes = wanted;
            availableBytes = available;
            return false;
        }
        resize(wanted);
        return true;
    }

    /// Gives the memory back and leaves the queue. This is idempotent and final, so cancelled work
    /// that is still running cannot take memory again.
    public synchronized void release() {
        isReleased = true;
        resize(0);
        pool.queue.remove(this);
    }

    /// Whether [#tryResize] has failed in this try.
    public synchronized boolean hasFailed() {
        return refusedBytes > 0;
    }

    /// Decides what follows after work [has failed][#hasFailed]. A second try stays in the queue
    /// until it is released, so that such tries run one at a time.
    ///
    /// @param what         names the request in an error
    /// @param requestBytes of the request itself, which no wait frees
    /// @return the outcome of the request; null if it runs again when it [may start][#mayStart]
    public synchronized @Nullable Outcome retryOrReject(String what, long requestBytes) {
        long possible = account.budget().sharedBytes() - account.bytes(MemoryUse.DATA)
                - requestBytes;
        if (neededBytes == 0 && refusedBytes <= possible) {
            neededBytes = Math.min(2 * refusedBytes, possible - 2 * MemoryBudget.SMALL_WORK_BYTES);
            neededBytes = Math.max(neededBytes, refusedBytes);
            refusedBytes = 0;
            resize(0);
            enqueue(() -> {});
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
        if (nowNanos - waitsSinceNanos >= MemoryPool.TIMEOUT_NANOS) return true;
        if (!pool.isFirst(this)) return false;
        bytesMin = neededBytes;
        resize(0);
        return account.freeBytes() >= 0;
    }
}
