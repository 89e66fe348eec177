package org.bellwether.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class RecentLogTest {
    @Test
    void debugMessagesDoNotPushOutWarnings() {
        var log = new RecentLog();
        log.add("first warning", false);
        for (int i = 0; i < 100_000; i++)
            log.add("debug message " + i, true);
        log.add("second warning", false);

        var lines = log.lines();
        assertEquals("first warning", lines.getFirst());
        assertEquals(List.of("debug message 99999", "second warning"),
                lines.subList(lines.size() - 2, lines.size()));
        assertTrue(String.join("", lines).length() <= RecentLog.CHARS_MAX);
    }
}
