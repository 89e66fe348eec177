package org.bellwether.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class DateDoubtTest {

    @Test
    void dateWithoutDoubtIsStoredAsInEarlierVersions() {
        assertEquals(1_700_000_000_000L, new Stamp(1, 1_700_000_000_000L).storedDate());
    }

    @Test
    void setBackIsRoundedUpOnce_andSurvivesBesideAnyDate() {
        var random = new SplittableRandom(1);
        for (int i = 0; i < 10_000; i++) {
            long millis = (i % 2 == 0 ? random.nextLong(1L << 44) : (1L << 44) - 1) >> i % 45;
            var doubt = new DateDoubt(random.nextBoolean(), millis / 2);
            var stamp = new Stamp(1, millis, doubt);

            long added = doubt.setBackMillis() - millis / 2;
            assertTrue(added >= 0 && added <= millis / 2 / DateDoubt.PRECISION + 1_000,
                    "" + millis);
            assertEquals(stamp, Stamp.ofStored(1, stamp.storedDate()));
        }
    }
}
