package org.bellwether.node.snapshots;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.bellwether.node.snapshots.CatchUpHold.LogMark;
import org.junit.jupiter.api.Test;

/// Each entry has one byte. A snapshot of 900 bytes ends with entry 50.
final class CatchUpHoldTest {
    private final CatchUpHold hold = new CatchUpHold(at(50), 100);

    CatchUpHoldTest() {
        hold.sent(900);
    }

    private static LogMark at(long index) {
        return new LogMark(index, index);
    }

    @Test
    void limitGrowsByTheSizeOfTheSnapshot() {
        assertTrue(hold.advance(at(1_050), 0));
        assertEquals(50, hold.neededAfter());
        assertFalse(hold.advance(at(1_051), 0));
    }

    @Test
    void holdFollowsTheReceiverUntilItHasCaughtUp() {
        for (long applied = 100; applied <= 10_000; applied += 100)
            assertTrue(hold.advance(at(applied), Math.max(0, applied - 850)));
        assertEquals(9_100, hold.neededAfter());
        assertFalse(hold.advance(at(10_100), 10_090));
    }
}
