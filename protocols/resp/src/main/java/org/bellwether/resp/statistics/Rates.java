package org.bellwether.resp.statistics;

import java.lang.management.ManagementFactory;

/// Figures that `INFO` shows and that are measured once a second: the load during the last second, and the largest
/// heap so far.
public final class Rates {
    private static final double SECOND = 1e9;

    private long measuredNanos = System.nanoTime();
    private long commandsBefore;
    private long receivedBefore;
    private long sentBefore;
    private long commandsPerSecond;
    private double receivedBytesPerSecond;
    private double sentBytesPerSecond;
    private long heapPeakBytes;

    /// Called once a second.
    void measure(Counters totals) {
        long now = System.nanoTime();
        double seconds = (now - measuredNanos) / SECOND;
        measuredNanos = now;
        commandsPerSecond = Math.round(since(commandsBefore, totals.commands) / seconds);
        receivedBytesPerSecond = since(receivedBefore, totals.receivedBytes) / seconds;
        sentBytesPerSecond = since(sentBefore, totals.allSentBytes()) / seconds;
        commandsBefore = totals.commands;
        receivedBefore = totals.receivedBytes;
        sentBefore = totals.allSentBytes();
        heapBytes();
    }

    /// The totals start again at 0 after `CONFIG RESETSTAT`.
    private static long since(long before, long total) {
        return total < before ? total : total - before;
    }

    public long commandsPerSecond() {
        return commandsPerSecond;
    }

    public double receivedBytesPerSecond() {
        return receivedBytesPerSecond;
    }

    public double sentBytesPerSecond() {
        return sentBytesPerSecond;
    }

    /// Returns the used bytes of the heap.
    public long heapBytes() {
        long used = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
        heapPeakBytes = Math.max(heapPeakBytes, used);
        return used;
    }

    public long heapPeakBytes() {
        return heapPeakBytes;
    }
}
