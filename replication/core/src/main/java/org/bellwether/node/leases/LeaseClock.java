package org.bellwether.node.leases;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// The time by which a leader ends leases (ADR 27).
///
/// It is monotonic time, so a stall of the process counts. A jump of the monotonic clock looks like a
/// stall, although no time has passed for the holders. So a long step counts only as far as the wall
/// clock confirms it.
///
/// Renewals wait in the sockets during a stall. It is therefore followed by a *grace period* of the
/// same length, up to a limit. That period is in *running time*, which another stall cannot use up.
final class LeaseClock {
    private static final long UNCONFIRMED_NANOS_MAX = Duration.ofMillis(20).toNanos();
    private static final long RUNNING_STEP_NANOS_MAX = Duration.ofMillis(100).toNanos();
    private static final long GRACE_NANOS_MAX = Duration.ofSeconds(2).toNanos();

    private final LongSupplier monotonicNanos;
    private final LongSupplier wallMillis;
    private long readNanos;
    private long readWallMillis;
    private long elapsedNanos;
    private long runningNanos;
    private long graceEndNanos;

    LeaseClock(LongSupplier monotonicNanos, LongSupplier wallMillis) {
        this.monotonicNanos = monotonicNanos;
        this.wallMillis = wallMillis;
        this.readNanos = monotonicNanos.getAsLong();
        this.readWallMillis = wallMillis.getAsLong();
    }

    /// Reads the clock. The longest lease would overflow in nanoseconds.
    long nowMicros() {
        long nanos = monotonicNanos.getAsLong();
        long wall = wallMillis.getAsLong();
        long step = Math.min(nanos - readNanos, Math.max(UNCONFIRMED_NANOS_MAX,
                TimeUnit.MILLISECONDS.toNanos(wall - readWallMillis)));
        readNanos = nanos;
        readWallMillis = wall;
        elapsedNanos += step;
        runningNanos += Math.min(step, RUNNING_STEP_NANOS_MAX);
        graceEndNanos = Math.max(graceEndNanos, runningNanos + Math.min(step, GRACE_NANOS_MAX));
        return elapsedNanos / 1_000;
    }

    /// Returns the running time at the last reading.
    long runningMicros() {
        return runningNanos / 1_000;
    }

    /// Returns the running time at which the grace for all stalls so far is over. It never falls.
    long graceEndMicros() {
        return graceEndNanos / 1_000;
    }
}
