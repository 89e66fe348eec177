package org.bellwether.simulation;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bellwether.simulation.world.FaultCounts;

/// The sum of the reports of many seeds. Thread-safe.
public final class SimulationTotals {
    /// A run with too few writes is *void*: it proves little. With more such runs than this, so does
    /// the whole result.
    private static final int VOID_PERCENT_MAX = 10;

    private final long firstSeed;
    private final long beganNanos = System.nanoTime();
    private final FaultCounts counts = new FaultCounts();
    private final List<Report> failures = new ArrayList<>();
    private final List<Long> crashedSeeds = new ArrayList<>();
    private long runs;
    private long voids;
    private long events;
    private long virtualNanos;

    public SimulationTotals(long firstSeed) {
        this.firstSeed = firstSeed;
    }

    public synchronized void add(Report report) {
        runs++;
        events += report.events();
        virtualNanos += report.virtualNanos();
        counts.add(report.counts());
        if (report.isVoid()) voids++;
        if (!report.isClean()) failures.add(report);
    }

    /// Counts a run that threw an exception.
    public synchronized void addCrash(long seed) {
        runs++;
        crashedSeeds.add(seed);
    }

    /// Returns the seeds with a violation or an exception, in order.
    public synchronized List<Long> wrongSeeds() {
        return Stream.concat(failures.stream().map(Report::seed), crashedSeeds.stream()).sorted()
                .toList();
    }

    /// Returns the runs with a violation, the lowest seed first.
    public synchronized List<Report> failures() {
        return failures.stream().sorted(Comparator.comparingLong(Report::seed)).toList();
    }

    /// Returns a copy of the counts of all runs.
    public synchronized FaultCounts counts() {
        var copy = new FaultCounts();
        copy.add(counts);
        return copy;
    }

    /// Whether no run has failed, and enough of them prove something.
    public synchronized boolean isClean() {
        return wrongSeeds().isEmpty() && !hasTooManyVoids();
    }

    private boolean hasTooManyVoids() {
        return voids > 1 && voids * 100 > runs * VOID_PERCENT_MAX;
    }

    /// Returns two lines: the runs, and the faults and rare events in them.
    public synchronized String summary() {
        return ("%d seeds from %d on: %d wrong, %d void; %d events, %.0f virtual seconds in %.0f s%n"
                + "happened: %s%n").formatted(runs, firstSeed, wrongSeeds().size(), voids, events,
                        virtualNanos / 1e9, (System.nanoTime() - beganNanos) / 1e9, happened());
    }

    /// A count of 0 shows a fault that was not tested.
    private String happened() {
        return Stream.of(FaultCounts.Kind.values())
                .map(kind -> kind.name().toLowerCase(Locale.ROOT).replace('_', '-') + " "
                        + counts.get(kind))
                .collect(Collectors.joining(", "));
    }

    /// Returns the report of the first failure, if any, and the summary.
    public synchronized String describe() {
        return (failures.isEmpty() ? "" : failures().getFirst().describe()) + summary()
                + (hasTooManyVoids() ? "too many runs had too few writes to prove anything\n" : "");
    }
}
