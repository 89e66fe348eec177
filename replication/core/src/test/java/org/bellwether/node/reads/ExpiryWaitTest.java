package org.bellwether.node.reads;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ExpiryWaitTest {
    private final ExpiryWait wait = new ExpiryWait();

    /// Returns how long a read waits while no entry is applied.
    private long millisWaited(long end, long from, long applied) {
        long now = from;
        while (wait.continues(end, now, applied, 0, now))
            now += ExpiryWait.RETRY.toMillis();
        return now - from;
    }

    @Test
    void aLivingKeyIsReadAtOnce() {
        assertFalse(wait.continues(1_000, 999, 900, 0, 999));
    }

    @Test
    void withoutALeaderOnlyTheFirstReadOfAnOldKeyWaits() {
        assertEquals(250, millisWaited(1_000, 5_000, 900));
        assertEquals(0, millisWaited(2_000, 6_000, 900));
        assertEquals(0, millisWaited(2_000, 7_000, 1_900));
    }

    @Test
    void slowReadsShareOneWaitUntilTheLogMoves() {
        assertEquals(250, millisWaited(ExpiryWait.unknownEnd(5_000, 900), 5_000, 900));
        assertEquals(0, millisWaited(ExpiryWait.unknownEnd(6_000, 900), 6_000, 900));
        assertEquals(250, millisWaited(ExpiryWait.unknownEnd(9_000, 4_990), 9_000, 4_990));
    }

    @Test
    void readsWaitAgainOnceTheLogHasCaughtUp() {
        assertEquals(250, millisWaited(1_000, 5_000, 900));
        assertEquals(250, millisWaited(6_000, 9_000, 5_000));
    }

    @Test
    void aKeyThatExpiresLaterGetsOneNewWaitAfterTheAwaitedEntry() {
        assertEquals(250, millisWaited(1_000, 5_000, 900));
        assertEquals(0, millisWaited(6_000, 7_000, 900));
        assertEquals(250, millisWaited(6_000, 9_000, 1_001));
        assertEquals(0, millisWaited(10_000, 11_000, 1_001));
    }

    @Test
    void aReadThatKeepsFindingNewerExpiredValuesEnds() {
        int attempts = 0;
        for (long now = 5_000; wait.continues(now - 500, now, now - 600, attempts,
                25L * attempts); now += 100)
            assertTrue(++attempts <= 250);
        assertEquals(250, attempts);
    }

    @Test
    void aPauseOfTheNodeDoesNotEndTheWait() {
        assertTrue(wait.continues(1_000, 1_001, 900, 0, 0));
        assertTrue(wait.continues(1_000, 4_000, 900, 0, 30));
    }
}
