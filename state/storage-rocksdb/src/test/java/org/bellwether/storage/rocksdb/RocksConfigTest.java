package org.bellwether.storage.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RocksConfigTest {
    private static final long MIB = 1 << 20;

    @ParameterizedTest
    @ValueSource(longs = {8, 100, 160, 1_000, 100_000})
    void nativeMemoryIsSharedOutCompletely(long mib) {
        var config = RocksConfig.ofNativeMemory(mib * MIB);
        assertEquals(mib * MIB,
                config.cacheBytes() + config.memtableBytes() * (config.memtablesMax() + 1));
        assertTrue(config.cacheBytes() >= mib * MIB / 2, config.toString());
    }

    @Test
    void largeHeapHasALargerRowCache() {
        var config = RocksConfig.ofNativeMemory(2_048 * MIB);
        assertEquals(config, config.withRowsInHeap(512 * MIB));
        assertEquals(config.rowBytes() + 512 * MIB,
                config.withRowsInHeap(1_536 * MIB).rowBytes());
        assertEquals(config.rowBytes() + config.cacheBytes() / 2,
                config.withRowsInHeap(64_000 * MIB).rowBytes());
    }

    @Test
    void tooLittleMemoryIsRefused() {
        assertThrows(IllegalArgumentException.class,
                () -> RocksConfig.ofNativeMemory(8 * MIB - 1));
    }
}
