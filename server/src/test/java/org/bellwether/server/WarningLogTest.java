package org.bellwether.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WarningLogTest {
    private final List<String> lines = new ArrayList<>();
    private final WarningLog log = new WarningLog(lines::add);

    @Test
    void missingZoneIsLoggedOnlyIfItLasts() {
        long delay = WarningLog.ZONE_DELAY.toNanos();
        assertFalse(log.update(List.of("brief"), List.of("a", ""), 0));
        assertTrue(log.update(List.of(), List.of("a", "b"), 1));
        assertFalse(log.update(List.of("lasting"), List.of("a", "b", ""), delay));
        assertTrue(log.update(List.of("lasting"), List.of("a", "b", ""), 2 * delay));
        assertEquals(List.of("lasting"), lines);
    }

    @Test
    void withoutZonesAWarningIsLoggedAtOnce_andNotRepeated() {
        assertTrue(log.update(List.of("2 voters"), List.of("", ""), 0));
        assertTrue(log.update(List.of("2 voters"), List.of("", ""), 1));
        assertEquals(List.of("2 voters"), lines);
    }
}
