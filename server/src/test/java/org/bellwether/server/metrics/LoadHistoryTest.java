package org.bellwether.server.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.bellwether.frontend.connections.DurationHistogram;
import org.junit.jupiter.api.Test;

class LoadHistoryTest {
    @Test
    void aPercentileLiesWithinItsBucket() {
        var bounds = DurationHistogram.boundsNanos();
        var counts = new long[bounds.length + 1];
        assertEquals(0, LoadHistory.percentileMicros(counts, 0.5));
        counts[3] = 98;
        counts[bounds.length] = 2;

        assertEquals((bounds[2] + bounds[3]) / 2e3, LoadHistory.percentileMicros(counts, 0.49), 1);
        assertEquals(bounds[bounds.length - 1] / 1_000, LoadHistory.percentileMicros(counts, 0.99));
    }

    @Test
    void onlyAnHourIsKept() {
        var history = new LoadHistory(List.of());
        for (int step = 0; step < 2_000; step++)
            history.add(new LoadHistory.Sizes(step, 0, 0));

        assertEquals(200, history.after(0).getFirst().sizes().memory());
        assertEquals(List.of(), history.after(Long.MAX_VALUE));
    }
}
