package org.bellwether.bench.run;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.IntConsumer;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/// Virtual threads that wait for their replies. Their work gets the number of its thread.
record VirtualClients(int threads) {
    /// Repeats a request on each thread until the time is over.
    Load.Speed repeat(Duration time, IntConsumer request) {
        var millis = new double[threads][];
        long began = System.nanoTime();
        runOnEach(thread -> millis[thread] = repeatUntil(began + time.toNanos(),
                () -> request.accept(thread)));
        return new Dialogue.Timings(Duration.ofNanos(System.nanoTime() - began), List.of(millis))
                .speed(1);
    }

    /// Returns the latencies in milliseconds.
    private static double[] repeatUntil(long deadlineNanos, Runnable request) {
        var millis = DoubleStream.builder();
        do {
            long sent = System.nanoTime();
            request.run();
            millis.add((System.nanoTime() - sent) / 1e6);
        } while (System.nanoTime() - deadlineNanos < 0);
        return millis.build().toArray();
    }

    void runOnEach(IntConsumer work) {
        try (var executor = Executors.newVirtualThreadPerTaskExecutor()) {
            CompletableFuture.allOf(IntStream.range(0, threads)
                    .mapToObj(i -> CompletableFuture.runAsync(() -> work.accept(i), executor))
                    .toArray(CompletableFuture<?>[]::new)).join();
        }
    }
}
