package org.bellwether.cli;

import java.util.concurrent.atomic.AtomicInteger;
import org.bellwether.cli.logging.LogbackSetup;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.simulation.Report;
import org.bellwether.simulation.Simulation;
import org.bellwether.simulation.SimulationTotals;
import org.bellwether.simulation.Simulations;
import org.bellwether.simulation.Wiring;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "simulate", description = {
        "Simulates clusters with injected faults.",
        "They run on virtual time, and their invariants are checked after every event.",
        "Each seed is one run, the same on every machine. Exits with 1 if any run fails."})
final class SimulateCommand implements Runnable {
    private static final int SEEDS_PER_PROGRESS_LINE = 500;
    private static final int REPORTS_SHOWN_MAX = 5;

    @Option(names = "--seeds", paramLabel = "N",
            description = "Number of runs (default: ${DEFAULT-VALUE}).")
    private int seeds = 100;

    @Option(names = "--seed", paramLabel = "S",
            description = "The first seed (default: ${DEFAULT-VALUE}).")
    private long first = 1;

    @Option(names = "--threads", paramLabel = "T",
            description = "Number of parallel runs (default: one per CPU core).")
    private int threads = Runtime.getRuntime().availableProcessors();

    @Option(names = "--trace", description = "Print the whole trace of every run.")
    private boolean trace;

    private final AtomicInteger done = new AtomicInteger();
    private final AtomicInteger shown = new AtomicInteger();

    @Override
    public void run() {
        if (seeds < 1 || threads < 1)
            throw new Failure(Exit.USAGE, "--seeds and --threads must be at least 1");
        var totals = new SimulationTotals(first);
        // Nodes log the injected faults.
        LogbackSetup.runSilently(() -> Simulations.forEachSeed(first, seeds, threads, seed -> {
            runSeed(seed, totals);
            // An error means that the reader of the output has exited.
            return !System.out.checkError();
        }));
        System.out.print(totals.summary());
        var wrong = totals.wrongSeeds().stream().limit(50).toList();
        if (!wrong.isEmpty()) throw new Failure(Exit.NO, "wrong seeds: " + wrong);
    }

    private void runSeed(long seed, SimulationTotals totals) {
        try {
            var report = Simulation.run(seed, Wiring.REAL, trace);
            totals.add(report);
            print(report);
        } catch (RuntimeException | Error bug) {
            totals.addCrash(seed);
            System.out.println("seed " + seed + " threw " + bug);
        }
        int finished = done.incrementAndGet();
        if (finished % SEEDS_PER_PROGRESS_LINE == 0)
            System.err.printf("%d of %d seeds, %d wrong%n", finished, seeds,
                    totals.wrongSeeds().size());
    }

    private void print(Report report) {
        if (!report.isClean()) {
            if (shown.incrementAndGet() <= REPORTS_SHOWN_MAX) System.out.println(report.describe());
        } else if (trace || seeds == 1) {
            report.lines().forEach(System.out::println);
            System.out.println(report.describe());
        }
    }
}
