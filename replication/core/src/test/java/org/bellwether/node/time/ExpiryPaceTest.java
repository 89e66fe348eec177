package org.bellwether.node.time;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.bellwether.api.Limits;
import org.junit.jupiter.api.Test;

class ExpiryPaceTest {
    private static final int TICKS = 100;
    private static final long KEYS = 1_000_000;

    private final ExpiryPace pace = new ExpiryPace();
    private long index;
    private long keys = KEYS;

    /// Returns the number of removals.
    ///
    /// @param expired    rows that each removal finds
    /// @param writeEvery ticks between two entries of clients
    /// @param added      new keys in each of these entries
    private int run(int expired, int writeEvery, int added) {
        int removals = 0;
        for (int tick = 0; tick < TICKS; tick++) {
            if (tick % writeEvery == 0) {
                index++;
                keys += added;
            }
            pace.tick(index);
            if (!pace.isDue(keys)) continue;
            pace.removed(++index, expired == Limits.DUE_KEYS_MAX, keys);
            keys -= expired;
            removals++;
        }
        return removals;
    }

    @Test
    void fewExpiredRowsGoAtOnce() {
        assertEquals(TICKS, run(Limits.DUE_KEYS_MAX - 1, 1, 0));
    }

    @Test
    void manyExpiredRowsGoSlowlyWhileClientsWrite() {
        assertEquals(TICKS / ExpiryPace.SLOW_TICKS, run(Limits.DUE_KEYS_MAX, 2, 0));
    }

    @Test
    void manyExpiredRowsGoQuicklyWhileNoClientWrites() {
        assertTrue(run(Limits.DUE_KEYS_MAX, TICKS, 0) > TICKS - ExpiryPace.QUIET_TICKS);
    }

    @Test
    void rowsGoFasterThanClientsAddKeys() {
        run(Limits.DUE_KEYS_MAX, 1, 100);
        assertTrue(keys < KEYS, () -> keys + " keys");
    }
}
