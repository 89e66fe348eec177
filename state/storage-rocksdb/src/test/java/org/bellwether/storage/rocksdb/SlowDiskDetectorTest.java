package org.bellwether.storage.rocksdb;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class SlowDiskDetectorTest {
    private static final long MILLI = 1_000_000;
    private final SlowDiskDetector slowness = new SlowDiskDetector(Duration.ofMillis(10));
    private long now = System.nanoTime() + Duration.ofMinutes(1).toNanos();

    private boolean after(long pauseMillis, long tookMillis) {
        now += (pauseMillis + tookMillis) * MILLI;
        slowness.record(tookMillis * MILLI, now);
        return slowness.isSlow(now);
    }

    @Test
    void singleSlowReadIsIgnored() {
        assertFalse(after(0, 2_000));
        assertFalse(after(201, 2_000));
        assertFalse(after(100, 10), "that is not slow");
    }

    @Test
    void twoSlowReadsMeanASlowDiskForAWhile() {
        assertFalse(after(0, 11));
        assertTrue(after(199, 500));
        assertTrue(slowness.isSlow(now + 999 * MILLI));
        assertFalse(slowness.isSlow(now + 1_000 * MILLI));
    }

    @Test
    void slowReadExtendsASlowPeriod() {
        after(0, 11);
        assertTrue(after(0, 11));
        assertTrue(after(900, 11));
        assertTrue(slowness.isSlow(now + 999 * MILLI));
    }

    @Test
    void zeroThresholdMeansAlwaysSlow() {
        assertTrue(new SlowDiskDetector(Duration.ZERO).isSlow(now));
    }
}
