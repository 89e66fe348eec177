package org.bellwether.server.config;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import org.bellwether.memory.MemoryBudget;

/// Lets the heap follow the load. The flags in `build/node.flags` keep the heap close to the live data,
/// so that a quiet node gives memory back. Under load, such a heap is collected several times a second,
/// and marked without end. So this asks the JVM for more free space while it collects often. The JVM
/// never exceeds its maximum, and resizes the heap whenever it has marked it.
public final class HeapSizer {
    private static final String FREE_MIN = "MinHeapFreeRatio";
    private static final String FREE_MAX = "MaxHeapFreeRatio";
    /// The flags of a node, in percent. Other values are an operator's choice, and stay.
    private static final FreeShare QUIET = new FreeShare(20, 60);
    /// The JVM marks a heap again and again that has less free space.
    private static final int BUSY_PERCENT_MIN = 60;
    private static final int BUSY_PERCENT_MAX = 90;
    private static final long BUSY_FREE_BYTES = 256 << 20;
    /// A node with a smaller heap would exceed its memory limit if it always used all of it.
    private static final long HEAP_BYTES_MIN = 512 << 20;
    private static final Duration CHECK_EVERY = Duration.ofSeconds(2);
    /// A node is busy from this many collections between two checks on.
    private static final int BUSY_COLLECTIONS = 2;
    static final int CHECKS_UNTIL_QUIET = 10;

    private long collections;
    private int quietChecks = CHECKS_UNTIL_QUIET;

    /// The share of the heap that is free after a collection, in percent.
    record FreeShare(int min, int max) {}

    /// Starts a thread that sizes the heap of this process.
    public static void start() {
        if (MemoryBudget.ofProcess().heapBytes() < HEAP_BYTES_MIN) return;
        Thread.ofPlatform().daemon().name("heap").start(() -> {
            try {
                new HeapSizer().run();
            } catch (InterruptedException ended) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private void run() throws InterruptedException {
        // The first use of the JVM's management loads many classes, which must not delay the start.
        Thread.sleep(CHECK_EVERY);
        var jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        if (!QUIET.equals(shareOf(jvm))) return;
        var collectors = ManagementFactory.getGarbageCollectorMXBeans();
        collections = count(collectors);
        while (true) {
            Thread.sleep(CHECK_EVERY);
            var wanted = next(count(collectors), oldBytes());
            // The JVM refuses a minimum above the maximum.
            jvm.setVMOption(FREE_MAX, "100");
            jvm.setVMOption(FREE_MIN, Integer.toString(wanted.min));
            jvm.setVMOption(FREE_MAX, Integer.toString(wanted.max));
        }
    }

    /// @param allCollections since the start of the process
    FreeShare next(long allCollections, long liveBytes) {
        boolean isBusy = allCollections - collections >= BUSY_COLLECTIONS;
        // A large heap is collected less often, although the load is the same.
        boolean staysBusy = allCollections > collections && quietChecks < CHECKS_UNTIL_QUIET / 2;
        collections = allCollections;
        quietChecks = isBusy || staysBusy ? 0 : Math.min(quietChecks + 1, CHECKS_UNTIL_QUIET);
        if (quietChecks == CHECKS_UNTIL_QUIET) return QUIET;
        return new FreeShare(Math.clamp(100 * BUSY_FREE_BYTES / (BUSY_FREE_BYTES + liveBytes),
                BUSY_PERCENT_MIN, BUSY_PERCENT_MAX), 100);
    }

    private static FreeShare shareOf(HotSpotDiagnosticMXBean jvm) {
        return new FreeShare(Integer.parseInt(jvm.getVMOption(FREE_MIN).getValue()),
                Integer.parseInt(jvm.getVMOption(FREE_MAX).getValue()));
    }

    private static long count(List<GarbageCollectorMXBean> collectors) {
        return collectors.stream().mapToLong(GarbageCollectorMXBean::getCollectionCount).sum();
    }

    private static long oldBytes() {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getName().endsWith("Old Gen"))
                .mapToLong(pool -> pool.getUsage().getUsed()).sum();
    }
}
