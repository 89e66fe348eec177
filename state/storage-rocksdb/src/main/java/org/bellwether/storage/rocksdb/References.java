package org.bellwether.storage.rocksdb;

import java.util.concurrent.atomic.AtomicInteger;

/// Counts references to a native object. The last user closes it, on its own thread, because a call to a closed
/// native object would crash the process.
final class References {
    private final AtomicInteger count = new AtomicInteger(1);
    private final Runnable onRelease;

    /// The caller holds the first reference.
    References(Runnable atZero) {
        this.onRelease = atZero;
    }

    /// @throws IllegalStateException if the object is closed
    void acquire(String what) {
        int now = count.get();
        while (now > 0 && !count.compareAndSet(now, now + 1))
            now = count.get();
        if (now == 0) throw new IllegalStateException(what + " is closed");
    }

    void release() {
        if (count.decrementAndGet() == 0) onRelease.run();
    }

    boolean areReleased() {
        return count.get() == 0;
    }
}
