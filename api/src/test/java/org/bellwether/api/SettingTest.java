package org.bellwether.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SettingTest {
    private static List<String> addedIn(int version) {
        return Stream.of(Setting.values()).filter(setting -> setting.firstVersion() == version)
                .map(Setting::word).toList();
    }

    /// A new setting must not copy the version of its neighbour.
    @Test
    void releasedVersionsGainNoSetting() {
        assertEquals(16,
                Stream.of(Setting.values()).filter(setting -> setting.firstVersion() <= 5).count());
        assertEquals(List.of("redeliver-prefixes"), addedIn(6));
        assertEquals(
                List.of("allow-app-config", "allow-flushdb", "redeliver-all", "redeliver-exclude"),
                addedIn(7));
        assertEquals(List.of("redeliver-auto"), addedIn(8));
        assertEquals(List.of("allow-redis-conf"), addedIn(9));
    }
}
