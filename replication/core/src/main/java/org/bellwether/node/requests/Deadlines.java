package org.bellwether.node.requests;

import java.time.Duration;
import org.bellwether.api.Limits;
import org.bellwether.node.loop.Loop;

/// Turns the timeouts of requests into deadlines on the loop's clock.
public record Deadlines(Loop loop, Limits limits) {
    /// Returns the deadline for a request that begins now. A timeout counts up to its limit.
    public long nanosAfter(Duration timeout) {
        long millisMax = limits.timeoutMillisMax();
        // The longest timeouts do not fit into milliseconds.
        long millis = timeout.toSeconds() > millisMax / 1_000
                ? millisMax
                : timeout.isNegative() ? 0 : Math.min(timeout.toMillis(), millisMax);
        return loop.nanoTime() + millis * 1_000_000;
    }

}
