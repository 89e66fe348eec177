package org.bellwether.bench.run;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// Waits for servers, which announce nothing to the benchmark.
final class Polling {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

    private Polling() {}

    static void await(String what, Duration timeout, BooleanSupplier condition) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline || Thread.currentThread().isInterrupted())
                throw new IllegalStateException("timed out waiting for " + what);
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    /// Lets the whole time pass, which a single park does not promise.
    static void pause(Duration time) {
        long deadline = System.nanoTime() + time.toNanos();
        for (long left = time.toNanos(); left > 0; left = deadline - System.nanoTime())
            LockSupport.parkNanos(left);
    }
}
