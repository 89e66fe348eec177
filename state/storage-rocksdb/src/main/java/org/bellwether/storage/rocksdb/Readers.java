package org.bellwether.storage.rocksdb;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// A few threads that read the disk on behalf of the event loop. They exist only while there is work.
final class Readers implements AutoCloseable {
    private static final int THREADS = 4;
    static final int WAITING_MAX = 8_192;
    private static final long IDLE_SECONDS = 10;

    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(THREADS, THREADS,
            IDLE_SECONDS, TimeUnit.SECONDS, new ArrayBlockingQueue<>(WAITING_MAX),
            task -> Thread.ofPlatform().name("reader").daemon().unstarted(task));

    Readers() {
        threads.allowCoreThreadTimeOut(true);
    }

    /// @param read its errors are ignored; the later read reports them
    /// @return false if too many reads are waiting
    boolean run(Runnable read, Runnable done) {
        try {
            threads.execute(() -> {
                try {
                    read.run();
                } catch (RuntimeException | Error failed) {
                    // The waiting request continues in any case. Either the state was replaced, or the read itself
                    // reports the error.
                }
                done.run();
            });
            return true;
        } catch (RejectedExecutionException full) {
            return false;
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        // A running read holds the lock of the directory.
        BacklogThread.awaitEnd(
                timeout -> threads.awaitTermination(timeout.toNanos(), TimeUnit.NANOSECONDS));
    }
}
