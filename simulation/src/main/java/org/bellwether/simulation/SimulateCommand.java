package org.bellwether.simulation;

import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/// The program that `build/simulate` starts.
@Command(name = "build/simulate", mixinStandardHelpOptions = true, description = {
        "Simulates clusters with injected faults.",
        "They run on virtual time, and their invariants are checked after every event.",
        "Each seed is one run, the same on every machine. Exits with 1 if any run fails."})
public final class SimulateCommand implements Callable<Integer> {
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

    private SimulateCommand() {}

    public static void main(String[] args) {
        System.exit(new CommandLine(new SimulateCommand()).execute(args));
    }

    @Override
    public Integer call() {
        if (seeds < 1 || threads < 1) {
            System.err.println("--seeds and --threads must be at least 1");
            return ExitCode.USAGE;
        }
        var totals = new SimulationTotals(first);
        Simulations.forEachSeed(first, seeds, threads, seed -> {
            runSeed(seed, totals);
            // An error means that the reader of the output has exited.
            return !System.out.checkError();
        });
        System.out.print(totals.summary());
        var wrong = totals.wrongSeeds().stream().limit(50).toList();
        if (wrong.isEmpty()) return ExitCode.OK;
        System.err.println("wrong seeds: " + wrong);
        return ExitCode.SOFTWARE;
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
