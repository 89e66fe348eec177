package org.bellwether.storage.rocksdb;

import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// The thread that writes commits to RocksDB. It exists only while there is work.
final class BacklogThread implements AutoCloseable {
    private static final long IDLE_SECONDS = 10;
    /// Far longer than it takes to write one buffer.
    private static final Duration HANGING = Duration.ofSeconds(10);

    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(1, 1, IDLE_SECONDS,
            TimeUnit.SECONDS, new LinkedBlockingQueue<>(),
            task -> Thread.ofPlatform().name("tables").daemon().unstarted(task));

    BacklogThread() {
        thread.allowCoreThreadTimeOut(true);
    }

    void run(Runnable task) {
        try {
            thread.execute(task);
        } catch (RejectedExecutionException closed) {
            // The storage was closed, which may happen at any time. Commits that are not durable are then lost; the
            // log has them.
        }
    }

    boolean isClosed() {
        return thread.isShutdown();
    }

    /// Waits until the current buffer is written; later buffers are dropped.
    @Override
    public void close() {
        thread.getQueue().clear();
        thread.shutdown();
        awaitEnd(timeout -> thread.awaitTermination(timeout.toNanos(), TimeUnit.NANOSECONDS));
    }

    /// Waits for the end of a thread, at most for the given time.
    interface Ending {
        boolean await(Duration timeout) throws InterruptedException;
    }

    /// Waits for a thread that writes files, also if the caller is interrupted.
    static void awaitEnd(Ending ending) {
        boolean interrupted = false;
        while (true) {
            try {
                ending.await(HANGING);
                break;
            } catch (InterruptedException later) {
                interrupted = true;
            }
        }
        if (interrupted) Thread.currentThread().interrupt();
    }
}
