package org.bellwether.node.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ReplicationLagTest {
    private final ReplicationLag lag = new ReplicationLag();

    @Test
    void entriesBetweenTwoSamplesCountAsEquallyLarge() {
        assertEquals(-1, lag.bytesBehind(0));
        lag.onHeartbeat(100, 0);
        lag.onHeartbeat(110, 1_000);
        lag.onHeartbeat(120, 11_000);
        assertEquals(0, lag.bytesBehind(120));
        assertEquals(0, lag.bytesBehind(125));
        assertEquals(5_000, lag.bytesBehind(115));
        assertEquals(10_000, lag.bytesBehind(110));
        assertEquals(10_500, lag.bytesBehind(105));
        assertEquals(11_000, lag.bytesBehind(100));
        // Entries from before the first sample count as 550 bytes each, the known average.
        assertEquals(11_000 + 10 * 550, lag.bytesBehind(90));
    }

    @Test
    void estimateStaysAccurateForOldEntries() {
        for (int i = 1; i <= 100_000; i++)
            lag.onHeartbeat(i, 10L * i);
        for (int at : new int[]{1, 500, 50_000, 99_999}) {
            long exact = 10L * (100_000 - at);
            assertTrue(Math.abs(lag.bytesBehind(at) - exact) <= 10,
                    () -> at + ": " + lag.bytesBehind(at));
        }
    }
}
