package org.bellwether.server.metrics;

import org.bellwether.frontend.connections.DurationHistogram;
import org.bellwether.frontend.connections.RecentMaximum;

/// Measures how late the node's event loop runs its ticks. A tick is late by the rest of the turn in which it was due,
/// so a long turn shows here, and so do pauses of the JVM and of the machine. They delay every client of the node.
final class LoopDelay {
    private final DurationHistogram delays = new DurationHistogram();
    private final RecentMaximum longest = new RecentMaximum(System.nanoTime());

    void record(long lateNanos) {
        delays.record(lateNanos);
        longest.record(System.nanoTime(), lateNanos);
    }

    DurationHistogram.Snapshot snapshot() {
        return delays.snapshot();
    }

    /// Returns the longest delay of the last 30 to 60 seconds.
    long maxNanos() {
        return longest.nanos();
    }
}
