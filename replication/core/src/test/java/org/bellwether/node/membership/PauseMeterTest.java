package org.bellwether.node.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.bellwether.node.config.ClusterConfig;
import org.bellwether.node.loop.Loop;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PauseMeterTest implements Loop {
    private static final int TICK_MILLIS = 10;

    private long nowMillis;
    private long processorMillis;
    private final PauseMeter meter = new PauseMeter(ClusterConfig.DEFAULT, this);

    @Override
    public long nanoTime() {
        return nowMillis * 1_000_000;
    }

    @Override
    public long processorNanos() {
        return processorMillis * 1_000_000;
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void atEndOfTurn(Runnable task) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void execute(Runnable task) {
        throw new UnsupportedOperationException();
    }

    private void run(int millis) {
        for (int left = millis; left > 0; left -= TICK_MILLIS)
            tickAfter(TICK_MILLIS);
    }

    private void tickAfter(int millis) {
        nowMillis += millis;
        meter.onTick(millis * 1_000_000L);
    }

    /// The first row is a crowded host, the second a container with a fifth of a processor.
    @ParameterizedTest
    @CsvSource({"50, 300, true", "20, 80, true", "50, 150, true", "50, 50, false",
            "10, 30, false"})
    void nodeIsStarvedIfItStandsStillMostOfTheTime(int running, int still, boolean starved) {
        for (int i = 0; i < 500; i++) {
            run(running);
            processorMillis += running;
            tickAfter(still);
        }
        assertEquals(starved, meter.isStarved());
        assertEquals(starved, meter.isStarvedForLong());
        run(10_000);
        assertFalse(meter.isStarved(), "it has its processor again");
    }

    @Test
    void excusedPausesDoNotCountAsLongStarvation() {
        for (int i = 0; i < 60; i++)
            tickAfter(500);
        meter.excuse();
        for (int i = 0; i < 30; i++) {
            assertFalse(meter.isStarvedForLong());
            tickAfter(500);
        }
        assertTrue(meter.isStarvedForLong());
    }

    @Test
    void nodeThatComputesIsNotStarved() {
        for (int i = 0; i < 500; i++) {
            processorMillis += 90;
            tickAfter(100);
        }
        assertFalse(meter.isStarved());
    }

    @Test
    void singleLongPauseProvesNothing() {
        run(10_000);
        tickAfter(3_600_000);
        run(5_000);
        assertFalse(meter.isStarved());
    }
}
