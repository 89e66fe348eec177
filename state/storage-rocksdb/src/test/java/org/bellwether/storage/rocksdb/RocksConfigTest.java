package org.bellwether.storage.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.bellwether.memory.MemoryBudget;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RocksConfigTest {
    private static final long MIB = 1 << 20;

    @ParameterizedTest
    @ValueSource(longs = {8, 100, 160, 1_000, 100_000})
    void nativeMemoryHasRoomForTheGapsOfItsCache(long mib) {
        var config = RocksConfig.of(MemoryBudget.embedded(mib * MIB));
        long gaps = Math.max(0, config.cacheBytes() - 12 * MIB);
        assertTrue(gaps + config.cacheBytes()
                + config.memtableBytes() * (config.memtablesMax() + 1) < mib * MIB);
        assertTrue(config.cacheBytes() >= mib * MIB / 6, config.toString());
    }

    @Test
    void largeHeapHasALargerRowCache() {
        assertTrue(rowBytes(512) < 32 * MIB);
        assertEquals((48 + 512) * MIB, rowBytes(1_536));
        assertEquals((48 + 960) * MIB, rowBytes(64_000));
    }

    private static long rowBytes(long heapMib) {
        return RocksConfig.of(MemoryBudget.of(heapMib * MIB, 2_048 * MIB)).rowBytes();
    }
}
