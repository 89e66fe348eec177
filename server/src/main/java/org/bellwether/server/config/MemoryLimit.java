package org.bellwether.server.config;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import org.bellwether.memory.MemoryBudget;

/// Makes the [MemoryBudget] of a node from `--memory-limit`, or from the size of its machine. The JVM gets its heap
/// before the node starts, so the launcher asks for it first: [#heapFlag].
public final class MemoryLimit {
    private static final long MIB = 1 << 20;
    static final long LIMIT_BYTES_MIN = 512 * MIB;
    /// With less, the kernel kills a node while it starts, and no message says why.
    private static final long START_BYTES_MIN = 80 * MIB;

    private MemoryLimit() {}

    /// RocksDB gets as much as the heap, if the machine has that much left. By default the heap is a quarter of the
    /// machine, so half of the machine is left to other programs.
    ///
    /// @throws IllegalArgumentException if the machine has too little memory to start a node
    public static MemoryBudget ofMachine(StorageKind kind) {
        long machine = machineBytes();
        if (machine < START_BYTES_MIN && machine + swapBytes() < START_BYTES_MIN) {
            throw new IllegalArgumentException("this machine or container has " + machine / MIB
                    + " MB of memory, which is too little to start a node. Give it 256 MB for"
                    + " small data, or 512 MB for heavy load");
        }
        return ofMachine(kind, MemoryBudget.ofProcess().heapBytes(), machine);
    }

    static MemoryBudget ofMachine(StorageKind kind, long heap, long machine) {
        long used = heap + besideHeap(heap);
        if (kind == StorageKind.MEMORY) return new MemoryBudget(used, heap, 0, false);
        // The kernel and its page cache need some memory of a container, too.
        long left = machine / 8 * 7 - used;
        long tables = Math.max(MemoryBudget.TABLES_BYTES_MIN, Math.min(heap, left));
        return new MemoryBudget(used + tables, heap, tables, false);
    }

    /// @param limit for the whole process
    /// @throws IllegalArgumentException if the machine has less, or a node needs more
    public static MemoryBudget of(long limit, StorageKind kind) {
        return of(limit, kind, MemoryBudget.ofProcess().heapBytes(), machineBytes());
    }

    static MemoryBudget of(long limit, StorageKind kind, long heap, long machine) {
        if (limit > machine) {
            throw new IllegalArgumentException("--memory-limit is %d MB, but this machine or"
                    .formatted(limit / MIB) + " container has only " + machine / MIB + " MB");
        }
        if (limit < LIMIT_BYTES_MIN) {
            throw new IllegalArgumentException(
                    "--memory-limit must be at least " + LIMIT_BYTES_MIN / MIB + " MB");
        }
        long tables = kind == StorageKind.MEMORY ? 0 : limit - heap - besideHeap(heap);
        long least = heap + besideHeap(heap)
                + (kind == StorageKind.MEMORY ? 0 : MemoryBudget.TABLES_BYTES_MIN);
        if (limit < least) {
            throw new IllegalArgumentException(("--memory-limit is %d MB, but with a heap of %d MB"
                    + " the node needs %d MB; set a smaller heap with JDK_JAVA_OPTIONS=-Xmx%dm")
                    .formatted(limit / MIB, heap / MIB, least / MIB,
                            heapBytes(limit, kind) / MIB));
        }
        return new MemoryBudget(limit, heap, tables, false);
    }

    /// Returns the JVM flag for [#heapBytes]. The JVM starts with it whatever the limit is, so that
    /// the node can report one that is out of range.
    public static String heapFlag(long limit, StorageKind kind) {
        return "-Xmx" + Math.clamp(heapBytes(limit, kind) / MIB, 64, 1 << 20) + "m";
    }

    /// Returns the heap for a limit.
    public static long heapBytes(long limit, StorageKind kind) {
        long most = limit - limit / 8;
        if (kind == StorageKind.MEMORY) return most - 112 * MIB;
        // A row is read several times as fast from the heap as from RocksDB's cache.
        return Math.max(limit / 2,
                Math.min(most - 384 * MIB, MemoryBudget.ROW_CACHE_BYTES_MAX / 4 * 5));
    }

    private static long besideHeap(long heap) {
        return MemoryBudget.of(heap, 0).limitBytes() - heap;
    }

    /// Returns the memory of the container, if it has a limit, else that of the machine.
    private static long machineBytes() {
        return system().getTotalMemorySize();
    }

    /// Docker allows a container to swap even if its host has no swap space.
    private static long swapBytes() {
        try {
            boolean hasNone = Files.readAllLines(Path.of("/proc/meminfo")).stream()
                    .anyMatch(line -> line.matches("SwapTotal: +0 kB"));
            if (hasNone) return 0;
        } catch (IOException notLinux) {
            // Only containers have such an allowance.
        }
        return system().getTotalSwapSpaceSize();
    }

    private static OperatingSystemMXBean system() {
        return (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    }
}
