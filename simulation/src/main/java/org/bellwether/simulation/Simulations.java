package org.bellwether.simulation;

import java.util.ArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;

/// Runs many seeds in parallel.
public final class Simulations {
    private Simulations() {}

    /// Runs seeds on all CPUs until one fails.
    public static SimulationTotals run(long firstSeed, long seeds, Wiring wiring) {
        var totals = new SimulationTotals(firstSeed);
        forEachSeed(firstSeed, seeds, Runtime.getRuntime().availableProcessors(), seed -> {
            var report = Simulation.run(seed, wiring, false);
            totals.add(report);
            return report.isClean();
        });
        return totals;
    }

    /// Starts the seeds in their order, and waits for all that it has started.
    ///
    /// @param task returns false if no further seed should start
    public static void forEachSeed(long firstSeed, long seeds, int threads, LongPredicate task) {
        var next = new AtomicLong();
        Runnable work = () -> {
            for (long i = next.getAndIncrement(); i < seeds; i = next.getAndIncrement())
                if (!task.test(firstSeed + i)) next.set(seeds);
        };
        var workers = new ArrayList<FutureTask<Void>>();
        for (int i = 0; i < Math.min(threads, seeds); i++) {
            workers.add(new FutureTask<>(work, null));
            Thread.ofPlatform().name("simulation-" + i).start(workers.getLast());
        }
        try {
            for (var worker : workers)
                worker.get();
        } catch (ExecutionException broken) {
            throw new IllegalStateException("a simulation threw an exception", broken.getCause());
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", stopped);
        }
    }
}
