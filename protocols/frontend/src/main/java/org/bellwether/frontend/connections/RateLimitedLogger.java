package org.bellwether.frontend.connections;

import org.slf4j.Logger;

/// Logs at most one line per minute, for events that clients can cause at any rate.
public final class RateLimitedLogger {
    private static final long MINUTE_NANOS = 60_000_000_000L;
    private static final long SECOND_NANOS = 1_000_000_000L;

    private final Logger log;
    private long lastNanos = System.nanoTime() - MINUTE_NANOS;
    private long lastDebugNanos = lastNanos;

    public RateLimitedLogger(Logger log) {
        this.log = log;
    }

    public void warn(String line, Object... parts) {
        if (isDue()) log.warn(line, parts);
    }

    public void error(String line, Throwable why) {
        if (isDue()) log.error(line, why);
    }

    /// Whether a debug line is wanted now. Those have their own limit, of one per second.
    public boolean isDebugDue() {
        if (!log.isDebugEnabled()) return false;
        long now = System.nanoTime();
        if (now - lastDebugNanos < SECOND_NANOS) return false;
        lastDebugNanos = now;
        return true;
    }

    /// Whether a line may be logged now. If so, the next minute begins.
    boolean isDue() {
        long now = System.nanoTime();
        if (now - lastNanos < MINUTE_NANOS) return false;
        lastNanos = now;
        return true;
    }
}
