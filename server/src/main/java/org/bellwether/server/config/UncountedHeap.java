package org.bellwether.server.config;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.time.Duration;
import java.util.Arrays;
import org.bellwether.memory.MemoryAccount;
import org.bellwether.memory.MemoryBudget;
import org.bellwether.memory.MemoryUse;

/// Measures by how much a [MemoryAccount] is wrong. After a full collection, the JVM knows the live
/// objects exactly, and G1 does one only when the heap is nearly exhausted.
public final class UncountedHeap {
    /// The error probably belongs to running requests.
    private static final long VALID_NANOS = Duration.ofSeconds(2).toNanos();

    private final MemoryAccount account;
    private final GarbageCollectorMXBean collector;
    private final MemoryPoolMXBean pool;
    private long collections;
    private long bytes;
    private long measuredNanos;

    private UncountedHeap(MemoryAccount account, GarbageCollectorMXBean collector,
            MemoryPoolMXBean pool) {
        this.account = account;
        this.collector = collector;
        this.pool = pool;
        this.collections = collector.getCollectionCount();
    }

    /// Does nothing with another collector than G1.
    public static void countIn(MemoryAccount account) {
        var collector = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(each -> each.getName().equals("G1 Old Generation")).findAny();
        var pool = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(each -> each.getName().equals("G1 Old Gen")).findAny();
        if (collector.isEmpty() || pool.isEmpty()) return;
        var heap = new UncountedHeap(account, collector.get(), pool.get());
        account.count(MemoryUse.OTHER, () -> heap.bytes);
        account.onUpdate(heap::measure);
    }

    private void measure() {
        if (bytes > 0 && System.nanoTime() - measuredNanos > VALID_NANOS) bytes = 0;
        if (collector.getCollectionCount() == collections) return;
        collections = collector.getCollectionCount();
        long counted = Arrays.stream(MemoryUse.values()).mapToLong(account::bytes).sum() - bytes;
        bytes = Math.max(0,
                pool.getCollectionUsage().getUsed() - MemoryBudget.BASE_BYTES - counted);
        measuredNanos = System.nanoTime();
    }
}
