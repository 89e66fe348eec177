package org.bellwether.storage.rocksdb;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/// Detects whether reads wait for the disk. While the page cache serves all reads, checking what is in memory and
/// loading rows on other threads would cost more than it saves. Several slow reads within a short time mean that the
/// disk is slow, for at least a second. A single slow read means nothing, because a thread on a busy machine
/// sometimes loses its processor for as long. Neither does one among so many fast reads that loading
/// them all ahead would take longer.
final class SlowDiskDetector {
    private static final long FOR_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long SOON_NANOS = Duration.ofMillis(200).toNanos();
    /// The CPU time that a row costs more if another thread loads it.
    private static final long LOAD_NANOS = 50_000;

    private final long thresholdNanos;
    private final AtomicLong lastSlowNanos = new AtomicLong(System.nanoTime() - SOON_NANOS);
    /// Since the last slow read.
    private final AtomicLong fastReads = new AtomicLong();
    private final long createdNanos = System.nanoTime();
    private final AtomicLong slowUntilNanos = new AtomicLong(createdNanos);

    /// @param slowReadThreshold zero if the disk always counts as slow
    SlowDiskDetector(Duration slowReadThreshold) {
        this.thresholdNanos = slowReadThreshold.toNanos();
    }

    /// Records the duration of a read and the time of its end. On any thread.
    void record(long nanos, long nowNanos) {
        if (nanos <= thresholdNanos) {
            fastReads.incrementAndGet();
            return;
        }
        long last = lastSlowNanos.get();
        // One pause of the process delays the reads of all threads, and counts once.
        if (nowNanos - last <= thresholdNanos || !lastSlowNanos.compareAndSet(last, nowNanos))
            return;
        if (fastReads.getAndSet(0) * LOAD_NANOS > nanos) return;
        // Without the duration of this read, which alone may exceed the limit.
        boolean soon = nowNanos - nanos - last < SOON_NANOS;
        if (soon || isSlow(nowNanos)) slowUntilNanos.set(nowNanos + FOR_NANOS);
    }

    /// Whether [#isSlow] can return true; this needs no clock.
    boolean mayBeSlow() {
        return thresholdNanos == 0 || slowUntilNanos.get() != createdNanos;
    }

    boolean isSlow(long nowNanos) {
        return thresholdNanos == 0 || nowNanos - slowUntilNanos.get() < 0;
    }
}
