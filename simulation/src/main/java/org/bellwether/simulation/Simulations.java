package org.bellwether.simulation;

import java.util.ArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.bellwether.simulation.world.FaultCounts;
import org.jspecify.annotations.Nullable;

/// Runs many seeds.
public final class Simulations {
    /// A run with too few writes proves little. If there are more such runs than this, the whole
    /// result proves little.
    private static final int VOID_PERCENT_MAX = 10;

    private Simulations() {}

    /// The result of many seeds.
    ///
    /// @param runs    completed runs; fewer than requested if one failed
    /// @param failure the first failed run; null if none failed
    public record Summary(long runs, long voids, long events, double virtualSeconds,
            double seconds, FaultCounts counts, @Nullable Report failure) {

        public boolean tooManyVoids() {
            return voids * 100 > runs * VOID_PERCENT_MAX && voids > 1;
        }

        public boolean isClean() {
            return failure == null && !tooManyVoids();
        }

        public String describe() {
            var text = new StringBuilder();
            if (failure != null) text.append(failure.describe());
            text.append("%d seeds in %.1f s: %s; %d void, %d events, %.0f virtual seconds%n"
                    .formatted(runs, seconds,
                            failure == null
                                    ? "no run failed"
                                    : "stopped at seed "
                                            + failure.seed(),
                            voids, events, virtualSeconds));
            if (tooManyVoids()) text.append("too many runs had too few writes to prove anything\n");
            return text.append("faults and rare events: ").append(counts).append('\n').toString();
        }
    }

    /// Runs seeds on all processors until one fails. If several fail, reports the lowest seed.
    public static Summary run(long firstSeed, long seeds, Wiring wiring) {
        long began = System.nanoTime();
        var total = new Total(firstSeed, firstSeed + seeds);
        var workers = new ArrayList<FutureTask<Void>>();
        for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
            var worker = new FutureTask<Void>(() -> total.work(wiring), null);
            workers.add(worker);
            Thread.ofPlatform().name("simulation " + i).start(worker);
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
        return total.summary((System.nanoTime() - began) / 1e9);
    }

    /// The results so far.
    private static final class Total {
        private final FaultCounts counts = new FaultCounts();
        private long next;
        private long end;
        private long runs;
        private long voids;
        private long events;
        private double virtual;
        private @Nullable Report failure;

        Total(long first, long end) {
            this.next = first;
            this.end = end;
        }

        void work(Wiring wiring) {
            for (long seed = take(); seed >= 0; seed = take())
                add(Simulation.run(seed, wiring, false));
        }

        private synchronized long take() {
            return next < end ? next++ : -1;
        }

        private synchronized void add(Report report) {
            runs++;
            events += report.events();
            virtual += report.virtualNanos() / 1e9;
            counts.add(report.counts());
            if (report.isVoid()) voids++;
            if (report.isClean() || report.seed() >= end) return;
            // Lower seeds are still running, and may fail as well.
            end = report.seed();
            failure = report;
        }

        synchronized Summary summary(double seconds) {
            return new Summary(runs, voids, events, virtual, seconds, counts, failure);
        }
    }
}
