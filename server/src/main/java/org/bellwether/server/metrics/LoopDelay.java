package org.bellwether.server.metrics;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.bellwether.frontend.connections.DurationHistogram;
import org.bellwether.frontend.connections.RecentMaximum;

/// Measures how late the node's event loop runs a timer. A timer is late by the rest of the turn in which it was due,
/// so a long turn shows here, and so do pauses of the JVM and of the machine. They delay every client of the node.
final class LoopDelay {
    private static final long INTERVAL_NANOS = 10_000_000;

    private final ScheduledExecutorService loop;
    private final DurationHistogram delays = new DurationHistogram();
    private final RecentMaximum longest = new RecentMaximum(System.nanoTime());

    LoopDelay(ScheduledExecutorService loop) {
        this.loop = loop;
    }

    /// Called on the loop.
    void start() {
        schedule();
    }

    /// Not at a fixed rate: after a long turn, the missed runs would follow at once and count as short delays.
    private void schedule() {
        long due = System.nanoTime() + INTERVAL_NANOS;
        var _ = loop.schedule(() -> {
            long now = System.nanoTime();
            delays.record(now - due);
            longest.record(now, now - due);
            schedule();
        }, INTERVAL_NANOS, TimeUnit.NANOSECONDS);
    }

    DurationHistogram.Snapshot snapshot() {
        return delays.snapshot();
    }

    /// Returns the longest delay of the last 30 to 60 seconds.
    long maxNanos() {
        return longest.nanos();
    }
}
