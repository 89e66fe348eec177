package org.bellwether.node.leases;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class LeaseClockTest {
    private long nanos;
    private long wallMillis;
    private final LeaseClock clock = new LeaseClock(() -> nanos, () -> wallMillis);

    private long millisAfter(long monotonic, long wall) {
        nanos += monotonic * 1_000_000;
        wallMillis += wall;
        return clock.nowMicros() / 1_000;
    }

    private long graceMillis() {
        return (clock.graceEndMicros() - clock.runningMicros()) / 1_000;
    }

    @Test
    void aStallCounts_andIsFollowedByABoundedGracePeriod() {
        assertEquals(280, millisAfter(280, 280));
        assertEquals(280, graceMillis());
        assertEquals(60_280, millisAfter(60_000, 60_000));
        assertEquals(2_000, graceMillis());
    }

    @Test
    void aSecondStallDoesNotUseUpTheGracePeriod() {
        millisAfter(5_000, 5_000);
        long end = clock.graceEndMicros();
        millisAfter(5_000, 5_000);
        assertEquals(1_900_000, end - clock.runningMicros());
    }

    @Test
    void aJumpOfOneClockDoesNotCount() {
        assertEquals(10, millisAfter(10, 60_000));
        assertEquals(20, millisAfter(10, -60_000));
        assertEquals(40, millisAfter(60_000, 10));
    }
}
