package org.bellwether.memory;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.atomic.AtomicLong;

/// The [Reservation]s for one purpose: their sum, and the queue of those that wait. A node has one
/// pool for the requests of clients, one for the messages of peers, and one for running work.
///
/// The holders of memory may themselves wait for the first reservation in the queue. So that one
/// may exceed the budget after a timeout, once the other reservations of its pool are released.
public final class MemoryPool {
    /// After this time, a reservation may exceed the budget as far as that is safe.
    static final long TIMEOUT_NANOS = Duration.ofSeconds(3).toNanos();
    private static final long BUSY_TIMEOUT_NANOS = Duration.ofSeconds(9).toNanos();
    /// After this time, it may exhaust the account, which then rejects other requests.
    private static final long DEADLOCK_NANOS = Duration.ofSeconds(15).toNanos();
    private static final long BUSY_DEADLOCK_NANOS = Duration.ofSeconds(60).toNanos();

    final MemoryAccount account;
    final AtomicLong bytes = new AtomicLong();
    final SequencedMap<Reservation, Runnable> queue = new LinkedHashMap<>();
    private boolean isBlocked;
    private long blockedSinceNanos;

    public MemoryPool(MemoryAccount account) {
        this.account = account;
    }

    public MemoryAccount account() {
        return account;
    }

    public long bytes() {
        return bytes.get();
    }

    /// Lets the waiting reservations try again in order, until one of them stays in the queue.
    public void wakeWaiting() {
        while (!queue.isEmpty()) {
            var first = queue.firstEntry();
            first.getValue().run();
            if (isFirst(first.getKey())) return;
        }
    }

    void enqueue(Reservation reservation, Runnable onTurn) {
        if (queue.isEmpty()) isBlocked = false;
        queue.put(reservation, onTurn);
    }

    boolean isFirst(Reservation reservation) {
        return !queue.isEmpty() && queue.firstEntry().getKey().equals(reservation);
    }

    /// Whether the first reservation in the queue may take its memory now.
    boolean admits(long wanted, long nowNanos) {
        account.onDemand.run();
        account.measure();
        boolean isAlone = bytes() == 0;
        // Further requests leave room for the first one to be executed and applied.
        long needed = isAlone ? wanted : wanted + account.budget().commandBytes();
        boolean fits = account.work.queue.isEmpty() && needed <= account.freeBytes();
        if (!fits && !isBlocked) {
            blockedSinceNanos = nowNanos;
            account.waits++;
        }
        isBlocked = !fits && !(isAlone && mayExceedBudget(wanted, nowNanos - blockedSinceNanos));
        return !isBlocked;
    }

    private boolean mayExceedBudget(long wanted, long waitedNanos) {
        // Running work will free its memory, so it is worth waiting for.
        boolean isBusy = account.work.bytes() > 0;
        // If no other request holds much, waiting frees nothing.
        return account.isExhaustedBy(wanted) && account.holdsLargeRequests()
                ? waitedNanos >= (isBusy ? BUSY_DEADLOCK_NANOS : DEADLOCK_NANOS)
                : waitedNanos >= (isBusy ? BUSY_TIMEOUT_NANOS : TIMEOUT_NANOS);
    }
}
