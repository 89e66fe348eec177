package org.bellwether.frontend.connections;

/// The longest of the durations that were recorded in the last 30 to 60 seconds. Used by one thread.
public final class RecentMaximum {
    private static final long WINDOW_NANOS = 30_000_000_000L;

    private long windowStartNanos;
    private long maxNanos;
    private long previousMaxNanos;

    public RecentMaximum(long nowNanos) {
        windowStartNanos = nowNanos;
    }

    public void record(long nowNanos, long nanos) {
        if (nowNanos - windowStartNanos >= WINDOW_NANOS) advance(nowNanos);
        if (nanos > maxNanos) maxNanos = nanos;
    }

    private void advance(long nowNanos) {
        previousMaxNanos = nowNanos - windowStartNanos < 2 * WINDOW_NANOS ? maxNanos : 0;
        windowStartNanos = nowNanos;
        maxNanos = 0;
    }

    public long nanos() {
        return Math.max(maxNanos, previousMaxNanos);
    }
}
