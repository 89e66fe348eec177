package org.bellwether.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DurationTextTest {
    @ParameterizedTest
    @ValueSource(strings = {"86400000ms", "86400s", "86400 sec", "1440m", "1440min", "24 h", "01d"})
    void everyUnitIsRead(String day) {
        assertEquals(Duration.ofDays(1), DurationText.parse(day));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "7", "6M", "s", "-1s", "1.5s", "1h30m", "5w", "٢s", "1000000000d",
            "999999999999999999h", "99999999999999999999ms"})
    void otherTextIsNoDuration(String text) {
        assertNull(DurationText.parse(text));
    }
}
