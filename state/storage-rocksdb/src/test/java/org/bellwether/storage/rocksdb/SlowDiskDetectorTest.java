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
    void pausesAmongManyFastReadsEndASlowPeriod() {
        after(0, 11);
        assertTrue(after(0, 11));
        for (int pause = 0; pause < 20; pause++) {
            readFast(1_000);
            after(40, 20);
            // Another thread has met the same pause.
            slowness.record(20 * MILLI, now + 1);
        }
        assertFalse(slowness.isSlow(now));
    }

    @Test
    void longWaitsCountAmongManyFastReads() {
        after(0, 100);
        readFast(1_000);
        assertTrue(after(40, 100));
    }

    @Test
    void overlappingSlowReadsExtendASlowPeriod() {
        for (int i = 0; i < 1_000; i++) {
            now += 3 * MILLI;
            slowness.record(12 * MILLI, now);
        }
        assertTrue(slowness.isSlow(now));
    }

    private void readFast(int rows) {
        for (int i = 0; i < rows; i++)
            after(0, 0);
    }

    @Test
    void zeroThresholdMeansAlwaysSlow() {
        assertTrue(new SlowDiskDetector(Duration.ZERO).isSlow(now));
    }
}
