package org.bellwether.server.scrub;

import java.time.Duration;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/// Limits the scrub to a share of the time: after each slice of work, its thread sleeps in proportion
/// to the time that the slice took. That includes waits for the disk and for a CPU, so the scrub
/// slows down on a busy machine.
final class ScrubPace {
    /// The scrub works for 1/32 of the time.
    static final int SLEEP_PER_WORK = 31;
    private static final long SLICE_NANOS = Duration.ofMillis(2).toNanos();
    /// A disk that has hung must not add hours to a pass.
    private static final long SLEEP_NANOS_MAX = Duration.ofMinutes(1).toNanos();
    private static final long CHECK_NANOS = Duration.ofMillis(100).toNanos();

    private final LongSupplier nanoTime;
    private final LongConsumer sleep;
    private long sliceBeganNanos;

    /// @param sleep sleeps for some nanoseconds, and throws if the scrub must not go on
    ScrubPace(LongSupplier nanoTime, LongConsumer sleep) {
        this.nanoTime = nanoTime;
        this.sleep = sleep;
        this.sliceBeganNanos = nanoTime.getAsLong();
    }

    /// Called often during the work.
    void pauseIfDue() {
        if (nanoTime.getAsLong() - sliceBeganNanos >= SLICE_NANOS) pause();
    }

    void pause() {
        long worked = nanoTime.getAsLong() - sliceBeganNanos;
        idle(Duration.ofNanos(Math.min(worked * SLEEP_PER_WORK, SLEEP_NANOS_MAX)));
    }

    /// Sleeps, and then begins a slice.
    void idle(Duration time) {
        for (long left = time.toNanos(); left > 0; left -= CHECK_NANOS)
            sleep.accept(Math.min(left, CHECK_NANOS));
        sliceBeganNanos = nanoTime.getAsLong();
    }
}
