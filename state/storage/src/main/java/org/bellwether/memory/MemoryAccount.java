package org.bellwether.memory;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.bellwether.api.Outcome;

/// Keeps all uses of a node's heap together within [MemoryBudget#sharedBytes] (ADR 33).
///
/// Each part of the node counts its own bytes, and this class adds them up at each tick. So small
/// requests pay nothing. When memory gets short:
///
/// 1. The row cache shrinks.
/// 2. Large requests wait in a [MemoryPool] before they are received.
/// 3. Work whose [Reservation] cannot grow is dropped. It waits for memory, and runs once more.
/// 4. If that fails too, its request is rejected. So are waiting writes whose memory a committed
///    entry needs.
///
/// *Threads.* The event loop calls all methods. Other threads may read the [#freeBytes].
public final class MemoryAccount {
    private static final Outcome SHED = new Outcome.Overloaded(Outcome.Busy.FULL,
            "committed writes need the memory of this write");

    private final MemoryBudget budget;
    private final List<Gauge> gauges = new ArrayList<>();
    private final List<Runnable> listeners = new ArrayList<>();
    /// The reservations of the writes, reads and entries that run off the event loop.
    final MemoryPool work = new MemoryPool(this);
    /// The sum of all uses except that work and the cache.
    private volatile long measuredBytes;
    Runnable onDemand = () -> {
    };
    long waits;
    long rejections;

    private record Gauge(MemoryUse use, LongSupplier bytes) {}

    public MemoryAccount(MemoryBudget budget) {
        this.budget = budget;
    }

    public MemoryBudget budget() {
        return budget;
    }

    /// Returns an empty reservation for work that runs off the event loop. The caller releases it.
    public Reservation newReservation() {
        measure();
        return new Reservation(work);
    }

    /// Adds a part of the node.
    ///
    /// @param bytes called at each tick, so it must be quick
    public void count(MemoryUse use, LongSupplier bytes) {
        gauges.add(new Gauge(use, bytes));
    }

    /// @param listener adapts to the [#freeBytes] at each tick
    public void onUpdate(Runnable listener) {
        listeners.add(listener);
    }

    /// @param listener runs when a large request asks for memory, which only ticks can free
    public void onDemand(Runnable listener) {
        onDemand = listener;
    }

    /// Adds a queue of large requests that have had no effect yet. A committed entry cannot wait for
    /// their memory, so each tick rejects one of them while the account [is exhausted][#isExhausted].
    ///
    /// @param rejectsOne answers a request with this outcome, and returns false if it has none
    public void shedWith(Predicate<Outcome> rejectsOne) {
        onUpdate(() -> {
            if (!isExhausted() || !rejectsOne.test(SHED)) return;
            rejections++;
            measure();
        });
    }

    /// Called at each tick.
    public void update() {
        measure();
        listeners.forEach(Runnable::run);
    }

    void measure() {
        long bytes = 0;
        for (var gauge : gauges)
            if (gauge.use != MemoryUse.CACHE) bytes += gauge.bytes.getAsLong();
        measuredBytes = bytes;
    }

    /// Returns the memory that is unused or holds the cache; negative if the node uses too much.
    public long freeBytes() {
        return budget.sharedBytes() - measuredBytes - work.bytes();
    }

    /// Whether committed writes have taken so much that the heap is in danger.
    public boolean isExhausted() {
        return isExhaustedBy(0);
    }

    /// The reservation of a second try is only a promise, and does not count.
    boolean isExhaustedBy(long moreBytes) {
        var first = work.queue.firstEntry();
        long free = freeBytes() + (first == null ? 0 : first.getKey().bytes());
        return moreBytes - free > MemoryBudget.SMALL_WORK_BYTES;
    }

    /// Whether requests hold enough to cause slow garbage collections.
    public boolean holdsLargeRequests() {
        return bytes(MemoryUse.CLIENTS) + bytes(MemoryUse.COMMANDS)
                + bytes(MemoryUse.TRANSFERS) >= 4 * MemoryBudget.SMALL_WORK_BYTES;
    }

    public long bytes(MemoryUse use) {
        if (use == MemoryUse.COMMANDS) return work.bytes();
        long bytes = 0;
        for (var gauge : gauges)
            if (gauge.use == use) bytes += gauge.bytes.getAsLong();
        return bytes;
    }

    /// Returns how often a request has waited for memory.
    public long waits() {
        return waits;
    }

    /// Counts a request that a part of the node has rejected because of its own memory limit.
    public void countRejection() {
        rejections++;
    }

    /// Returns how many requests were rejected for lack of memory.
    public long rejections() {
        return rejections;
    }
}
