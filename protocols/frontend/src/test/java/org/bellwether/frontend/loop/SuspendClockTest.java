package org.bellwether.frontend.loop;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class SuspendClockTest {
    private final SuspendClock clock = new SuspendClock();

    /// `/proc/uptime` counts the time in which the machine was suspended.
    @Test
    @EnabledOnOs(OS.LINUX)
    void theClockShowsTheTimeSinceTheMachineWasBooted() throws IOException {
        double before = uptimeSeconds();
        double shown = clock.nanoTime() / 1e9;
        double after = uptimeSeconds();
        assertTrue(shown > before - 0.1 && shown < after + 0.1,
                () -> before + " to " + after + ", but " + shown);
    }

    private static double uptimeSeconds() throws IOException {
        return Double.parseDouble(Files.readString(Path.of("/proc/uptime")).split(" ", 2)[0]);
    }

    @Test
    void theClockAdvancesLikeThatOfTheJvm() {
        long earliest = System.nanoTime();
        long first = clock.nanoTime();
        long latest = System.nanoTime();
        for (int i = 0; i < 1000; i++) {
            long before = System.nanoTime();
            long passed = clock.nanoTime() - first;
            long after = System.nanoTime();
            assertTrue(passed >= before - latest && passed <= after - earliest,
                    () -> passed + " ns");
        }
    }
}
