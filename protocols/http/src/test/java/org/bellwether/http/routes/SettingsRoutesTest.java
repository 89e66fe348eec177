package org.bellwether.http.routes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.bellwether.api.Settings;
import org.junit.jupiter.api.Test;

class SettingsRoutesTest {
    @Test
    void onlyAnAmbiguousStoredValueCausesAWarning() {
        var stored = new Settings(new TreeMap<>(
                Map.of("redeliver-prefixes", "celery queue:,", "history-prefixes", "a,b a,b")));
        assertEquals(List.of("redeliver-prefixes"), SettingsRoutes.warnings(stored).stream()
                .map(warning -> warning.split(" ", 2)[0]).toList());
    }
}
