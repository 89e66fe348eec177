package org.bellwether.bench.run;

import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Samples the size of the largest data directory once a second.
final class DiskSpaceWatch implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final Supplier<Stream<Path>> directories;
    private final AtomicLong peakBytes = new AtomicLong();
    private volatile boolean isClosed;

    /// @param directories asked for each sample, because nodes get their disks only when they start
    DiskSpaceWatch(Supplier<Stream<Path>> directories) {
        this.directories = directories;
        Thread.ofPlatform().daemon().start(() -> {
            while (!isClosed) {
                peakBytes.accumulateAndGet(bytes(), Math::max);
                LockSupport.parkNanos(INTERVAL.toNanos());
            }
        });
    }

    long bytes() {
        return directories.get().mapToLong(each -> bytesOf(each.toFile())).max().orElse(0);
    }

    long peakBytes() {
        return peakBytes.get();
    }

    /// Returns when no directory is larger, or at the timeout.
    void awaitAtMost(long bytesMax, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (bytes() > bytesMax && System.nanoTime() - deadline < 0)
            LockSupport.parkNanos(INTERVAL.toNanos());
    }

    /// A file that is deleted meanwhile counts as empty.
    static long bytesOf(File file) {
        var children = file.listFiles();
        return children == null
                ? file.length()
                : Stream.of(children).mapToLong(DiskSpaceWatch::bytesOf).sum();
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
