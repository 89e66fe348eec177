package org.bellwether.frontend.connections;

import org.slf4j.Logger;

/// Logs at most one line per minute, for events that clients can cause at any rate.
public final class RateLimitedLogger {
    private static final long MINUTE_NANOS = 60_000_000_000L;

    private final Logger log;
    private long lastNanos = System.nanoTime() - MINUTE_NANOS;

    public RateLimitedLogger(Logger log) {
        this.log = log;
    }

    public void warn(String line, Object... parts) {
        if (isDue()) log.warn(line, parts);
    }

    public void error(String line, Throwable why) {
        if (isDue()) log.error(line, why);
    }

    /// Whether a line may be logged now. If so, the next minute begins.
    boolean isDue() {
        long now = System.nanoTime();
        if (now - lastNanos < MINUTE_NANOS) return false;
        lastNanos = now;
        return true;
    }
}
