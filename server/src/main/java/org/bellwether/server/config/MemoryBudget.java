package org.bellwether.server.config;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.LinkedHashMap;
import java.util.Map;
import org.bellwether.frontend.connections.ClientDescriptors;
import org.bellwether.storage.rocksdb.RocksConfig;

/// How much memory a node uses, and for what. The JVM gets its heap before the program starts, so `build/jvm.sh` computes the
/// heap from the same limit: [#heapBytes]. RocksDB gets what the heap and the JVM leave.
///
/// @param limitBytes  for the whole process
/// @param heapBytes   maximum of the Java heap
/// @param tablesBytes for RocksDB, outside of the heap; 0 for tables in memory
public record MemoryBudget(long limitBytes, long heapBytes, long tablesBytes) {
    private static final long MIB = 1 << 20;
    static final long LIMIT_BYTES_MIN = 512 * MIB;
    public static final long TABLES_BYTES_MIN = 32 * MIB;
    public static final long EMBEDDED_TABLES_BYTES = 160 * MIB;

    /// Classes, compiled code, threads, and buffers for the network: as measured with 50 clients and values of 1 MB.
    private static final long JVM_BYTES = 160 * MIB;
    /// The garbage collector needs this fraction of the heap in addition.
    private static final int COLLECTOR_SHARE = 32;
    private static final int CLIENTS_SHARE = 4;
    private static final long CLIENT_BYTES_MIN = 32 * MIB;

    /// For a node in a program that has more to do, and that chooses the heap.
    public static MemoryBudget embedded(long tablesBytes) {
        long heap = Runtime.getRuntime().maxMemory();
        return new MemoryBudget(heap + besideHeap(heap) + tablesBytes, heap, tablesBytes);
    }

    /// RocksDB gets as much as the heap, if the machine has that much left. By default the heap is a quarter of the
    /// machine, so half of the machine is left to other programs.
    public static MemoryBudget ofMachine(StorageKind kind) {
        return ofMachine(kind, Runtime.getRuntime().maxMemory(), machineBytes());
    }

    static MemoryBudget ofMachine(StorageKind kind, long heap, long machine) {
        long used = heap + besideHeap(heap);
        if (kind == StorageKind.MEMORY) return new MemoryBudget(used, heap, 0);
        // The kernel and its page cache need some memory of a container, too.
        long left = machine / 8 * 7 - used;
        long tables = Math.max(TABLES_BYTES_MIN, Math.min(heap, left));
        return new MemoryBudget(used + tables, heap, tables);
    }

    /// @param limit for the whole process
    /// @throws IllegalArgumentException if the machine has less, or a node needs more
    public static MemoryBudget of(long limit, StorageKind kind) {
        return of(limit, kind, Runtime.getRuntime().maxMemory(), machineBytes());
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
        long least = heap + besideHeap(heap) + (kind == StorageKind.MEMORY ? 0 : TABLES_BYTES_MIN);
        if (limit < least) {
            throw new IllegalArgumentException(("--memory-limit is %d MB, but with a heap of %d MB"
                    + " the node needs %d MB; set a smaller heap with JDK_JAVA_OPTIONS=-Xmx%dm")
                    .formatted(limit / MIB, heap / MIB, least / MIB,
                            heapBytes(limit, kind) / MIB));
        }
        return new MemoryBudget(limit, heap, tables);
    }

    /// Returns the heap for a limit. The function `heap_flag` in `build/jvm.sh` computes the same.
    public static long heapBytes(long limit, StorageKind kind) {
        return kind == StorageKind.MEMORY ? limit - limit / 8 - 128 * MIB : limit / 2;
    }

    private static long besideHeap(long heap) {
        return JVM_BYTES + heap / COLLECTOR_SHARE;
    }

    /// Returns the memory of the container, if it has a limit, else that of the machine.
    private static long machineBytes() {
        return ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
                .getTotalMemorySize();
    }

    /// The limit for the clients of all ports together. Beside them, the heap holds writes on their way, and the row cache. An
    /// array of 1 MiB can take twice its size there.
    public long clientBytes() {
        return Math.max(CLIENT_BYTES_MIN, heapBytes / CLIENTS_SHARE);
    }

    /// The limit for what one read, or one command of a script, collects, together with its reply. Tables in memory leave less
    /// room, since they take up to half of the heap.
    public long commandBytes() {
        return heapBytes / (tablesBytes == 0 ? 4 : 3);
    }

    /// The limits of RocksDB.
    public RocksConfig rocksDb() {
        var config = tablesBytes == 0
                ? RocksConfig.DEFAULT
                : RocksConfig.ofNativeMemory(tablesBytes).withRowsInHeap(heapBytes);
        return config.withOpenFilesMax(Math.max(RocksConfig.OPEN_FILES_MIN,
                ClientDescriptors.tablesMax()));
    }

    /// Returns the limits in bytes, by their names in status reports. The row cache is a part of the heap.
    public Map<String, Long> shares() {
        var shares = new LinkedHashMap<String, Long>();
        shares.put("limit", limitBytes);
        shares.put("heap", heapBytes);
        if (tablesBytes > 0) {
            var rocksDb = rocksDb();
            shares.put("row_cache", rocksDb.rowBytes());
            shares.put("block_cache", rocksDb.cacheBytes());
            shares.put("memtables", tablesBytes - rocksDb.cacheBytes());
        }
        return shares;
    }
}
