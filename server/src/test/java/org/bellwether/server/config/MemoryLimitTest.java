package org.bellwether.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class MemoryLimitTest {
    private static final long MIB = 1 << 20;
    private static final long GIB = 1024 * MIB;

    /// The JVM takes a quarter of the machine for the heap.
    @ParameterizedTest
    @ValueSource(longs = {4, 24, 256})
    void nodeLeavesNearlyHalfOfTheMachineToOthers(long gigabytes) {
        long machine = gigabytes * GIB;
        var budget = MemoryLimit.ofMachine(StorageKind.ROCKSDB, machine / 4, machine);
        assertEquals(machine / 4, budget.tablesBytes());
        assertTrue(budget.limitBytes() <= machine / 16 * 9, budget::toString);
    }

    /// The JVM of the image takes half of the container for the heap.
    @ParameterizedTest
    @ValueSource(longs = {512, 1024, 16 * 1024})
    void nodeStaysWithinItsContainer(long megabytes) {
        long container = megabytes * MIB;
        var budget = MemoryLimit.ofMachine(StorageKind.ROCKSDB, container / 2, container);
        assertTrue(budget.limitBytes() < container, budget::toString);
    }

    @ParameterizedTest
    @EnumSource
    void everyLimitIsSharedOutCompletely(StorageKind kind) {
        for (long limit = MemoryLimit.LIMIT_BYTES_MIN; limit < 64 * GIB; limit += 100 * MIB) {
            long heap = MemoryLimit.heapBytes(limit, kind);
            var budget = MemoryLimit.of(limit, kind, heap, 64 * GIB);
            assertEquals(limit, budget.limitBytes());
            assertTrue(kind == StorageKind.ROCKSDB
                    ? budget.tablesBytes() > limit / 16
                    : heap > limit / 3, budget::toString);
        }
    }

    @ParameterizedTest
    @CsvSource({"65537, 1024, 65536 MB", "300, 150, at least 512 MB",
            "2048, 2000, -Xmx1408m"})
    void limitOutOfRangeIsRefused(long megabytes, long heapMegabytes, String expected) {
        var refused = assertThrows(IllegalArgumentException.class,
                () -> MemoryLimit.of(megabytes * MIB, StorageKind.ROCKSDB, heapMegabytes * MIB,
                        64 * GIB));
        assertTrue(String.valueOf(refused.getMessage()).contains(expected), refused::getMessage);
    }

    /// The allocator's gaps can double the block cache. A quarter is for batches and compactions.
    @ParameterizedTest
    @ValueSource(longs = {512, 560, 640, 1024})
    void smallNodeHasRoomForTheGapsInItsBlockCache(long megabytes) {
        var budget = MemoryLimit.of(megabytes * MIB, StorageKind.ROCKSDB, megabytes * MIB / 2, GIB);

        long peak = budget.memtableBytes() + 2 * budget.blockCacheBytes();

        assertTrue(peak <= budget.tablesBytes() / 4 * 3, budget.shares()::toString);
    }

    /// Such a key with 128 bytes takes 176 bytes, and up to 22 in the index.
    @Test
    void fourGigabytesCacheTenMillionKeys() {
        var budget = MemoryLimit.of(4 * GIB, StorageKind.ROCKSDB,
                MemoryLimit.heapBytes(4 * GIB, StorageKind.ROCKSDB), 8 * GIB);

        assertTrue(budget.rowCacheBytes() > 10_000_000L * 200, budget::toString);
        assertTrue(budget.rowCacheBytes() + budget.backlogBytes() < budget.sharedBytes());
    }

    @Test
    void tablesInMemoryLeaveNothingForRocksDb() {
        var budget = MemoryLimit.of(4 * GIB, StorageKind.MEMORY,
                MemoryLimit.heapBytes(4 * GIB, StorageKind.MEMORY), 8 * GIB);
        assertEquals(0, budget.tablesBytes());
        assertEquals(List.of("limit", "heap"),
                List.copyOf(budget.shares().keySet()));
    }
}
