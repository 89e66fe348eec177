package org.bellwether.node.time;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.bellwether.api.Limits;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExpiryPaceTest {
    private static final int TICKS = 100;

    private final ExpiryPace pace = new ExpiryPace();

    /// Returns the number of removals at ticks, while clients write keys without a TTL.
    ///
    /// @param expired    rows that each removal finds
    /// @param writeEvery ticks between two entries of clients
    private int run(int expired, int writeEvery) {
        int removals = 0;
        for (int tick = 0; tick < TICKS; tick++) {
            if (tick % writeEvery == 0) pace.wrote(0);
            assertEquals(0, pace.rowsOwed());
            if (pace.tick()) pace.removedAtTick(++removals, expired == Limits.DUE_KEYS_MAX);
        }
        return removals;
    }

    @Test
    void fewExpiredRowsGoAtOnce() {
        assertEquals(TICKS, run(Limits.DUE_KEYS_MAX - 1, 1));
    }

    @Test
    void manyExpiredRowsGoSlowlyWhileClientsWrite() {
        assertEquals(TICKS / ExpiryPace.SLOW_TICKS, run(Limits.DUE_KEYS_MAX, 2));
    }

    @Test
    void manyExpiredRowsGoQuicklyWhileNoClientWrites() {
        assertTrue(run(Limits.DUE_KEYS_MAX, TICKS) > TICKS - ExpiryPace.QUIET_TICKS);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100, 5_000, 100_000})
    void rowsGoTwiceAsFastAsClientsAddThem_withoutAnyTick(int rowsPerEntry) {
        long removed = 0;
        for (int entry = 0; entry < 1_000; entry++) {
            pace.wrote(rowsPerEntry);
            do {
                int owed = pace.rowsOwed();
                if (owed > 0) pace.paid(entry, owed);
                removed += owed;
            } while (pace.holdsWrites());
        }
        long unpaid = 2_000L * rowsPerEntry - removed;
        assertTrue(unpaid >= 0 && unpaid <= Math.min(ExpiryPace.DEBT_MAX, 100L * rowsPerEntry));
    }

    @Test
    void writesOweNothingForTheTimeInWhichNoRowHadExpired() {
        pace.wrote(1_000_000);
        pace.forgive();
        assertFalse(pace.holdsWrites());
        assertEquals(TICKS / ExpiryPace.SLOW_TICKS, run(Limits.DUE_KEYS_MAX, 2));
    }
}
