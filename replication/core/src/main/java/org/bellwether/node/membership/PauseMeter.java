package org.bellwether.node.membership;

import org.bellwether.node.config.ClusterConfig;
import org.bellwether.node.loop.Loop;

/// Finds out whether this process gets too little processor time: because of other processes, because of the limit of its
/// container, or because garbage collection takes it. Then the loop often stands still, which shows as gaps between
/// ticks, although it computes little.
final class PauseMeter {
    private static final int PAUSE_TICKS_MIN = 8;
    private static final int WINDOW_ELECTION_TIMEOUTS = 5;
    private static final int LONG_WINDOWS = 2;

    private final Loop loop;
    private final long pauseNanosMin;
    /// A longer pause counts as this long. So a single one, for example of a suspended machine, proves nothing.
    private final long pauseNanosMax;
    private final long windowNanos;

    private long pausedNanos;
    /// Negative in the first seconds of the process, in which Java is slow.
    private long measuredNanos;
    private long processorNanos;
    private int starvedWindows;
    /// Since the last [#excuse], including the window in which that was.
    private long windowsSinceExcuse = 1;

    PauseMeter(ClusterConfig config, Loop loop) {
        this.loop = loop;
        this.pauseNanosMin = PAUSE_TICKS_MIN * config.tick().toNanos();
        this.pauseNanosMax = config.electionTimeout().toNanos();
        this.windowNanos = WINDOW_ELECTION_TIMEOUTS * pauseNanosMax;
        this.measuredNanos = -windowNanos;

    }

    void onTick(long intervalNanos) {
        long gap = Math.min(intervalNanos, pauseNanosMax);
        boolean isStarting = measuredNanos < 0;
        measuredNanos += gap;
        if (isStarting) {
            if (measuredNanos >= 0) beginWindow(loop.processorNanos());
            return;
        }
        if (gap >= pauseNanosMin) pausedNanos += gap;
        if (measuredNanos >= windowNanos) endWindow();
    }

    private void endWindow() {
        long now = loop.processorNanos();
        boolean isPaused = 3 * pausedNanos >= 2 * measuredNanos;
        boolean isBusy = 2 * (now - processorNanos) >= measuredNanos;
        starvedWindows = isPaused && !isBusy ? starvedWindows + 1 : 0;
        windowsSinceExcuse++;
        beginWindow(now);
    }

    private void beginWindow(long processorNanosNow) {
        processorNanos = processorNanosNow;
        pausedNanos = 0;
        measuredNanos = 0;
    }

    /// Whether the loop stood still for at least two thirds of the last window: five election timeouts.
    boolean isStarved() {
        return starvedWindows > 0;
    }

    /// Notes that the pauses of this window come from work that would slow down any other node too.
    void excuse() {
        windowsSinceExcuse = 0;
    }

    /// Whether the loop was starved for two windows, without an excuse.
    boolean isStarvedForLong() {
        return starvedWindows >= LONG_WINDOWS && windowsSinceExcuse > LONG_WINDOWS;
    }
}
