package org.bellwether.node.writes;

import java.time.Duration;
import org.bellwether.storage.Storage;

/// Measures for how long a leader's writes keep later ones waiting, whose deadlines are then
/// extended.
final class BusyTime {
    /// For this time after a large write, congested storage counts as a part of that write.
    private static final long STORING_NANOS = Duration.ofSeconds(5).toNanos();

    private final Storage storage;
    private long busyNanos;
    private long countedUntilNanos;
    private long storingUntilNanos;

    BusyTime(Storage storage, long nowNanos) {
        this.storage = storage;
        this.countedUntilNanos = nowNanos;
        this.storingUntilNanos = nowNanos;
    }

    void add(long nanos) {
        busyNanos += nanos;
    }

    /// Leaves out the time since the last count.
    void skipTo(long nowNanos) {
        countedUntilNanos = nowNanos;
    }

    /// Adds the time since the last count if writes were held back during it.
    void countTo(long nowNanos, boolean heldBack) {
        boolean isStoring = nowNanos - storingUntilNanos < 0;
        boolean isCongested = (heldBack || isStoring) && storage.isCongested();
        if (heldBack && !isCongested) storingUntilNanos = nowNanos + STORING_NANOS;
        if (isCongested ? isStoring : heldBack) busyNanos += nowNanos - countedUntilNanos;
        countedUntilNanos = nowNanos;
    }

    long takeNanos() {
        long nanos = busyNanos;
        busyNanos = 0;
        return nanos;
    }
}
