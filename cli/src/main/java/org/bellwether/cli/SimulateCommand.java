package org.bellwether.cli;

import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.bellwether.cli.logging.LogbackSetup;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.simulation.Report;
import org.bellwether.simulation.Simulation;
import org.bellwether.simulation.Wiring;
import org.bellwether.simulation.world.FaultCounts;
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

    private final AtomicLong next = new AtomicLong();
    private final AtomicInteger done = new AtomicInteger();
    private final AtomicInteger voidRuns = new AtomicInteger();
    private final AtomicLong events = new AtomicLong();
    private final AtomicLong virtualNanos = new AtomicLong();
    private final ConcurrentHashMap<FaultCounts.Kind, Long> faults = new ConcurrentHashMap<>();
    private final ConcurrentLinkedQueue<Report> violations = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<String> crashes = new ConcurrentLinkedQueue<>();

    @Override
    public void run() {
        if (seeds < 1 || threads < 1)
            throw new Failure(Exit.USAGE, "--seeds and --threads must be at least 1");
        // Nodes log the injected faults.
        LogbackSetup.runSilently(this::runAllSeeds);
    }

    private void runAllSeeds() {
        long start = System.nanoTime();
        var workers = new Thread[Math.min(threads, seeds)];
        for (int i = 0; i < workers.length; i++) {
            workers[i] = Thread.ofPlatform().name("simulation-" + i).start(this::work);
        }
        try {
            for (var worker : workers) {
                worker.join();
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new Failure(Exit.UNAVAILABLE, "interrupted");
        }
        printSummary((System.nanoTime() - start) / 1e9);
    }

    private void work() {
        for (long i = next.getAndIncrement(); i < seeds; i = next.getAndIncrement()) {
            // The reader of the output has ended.
            if (System.out.checkError()) return;
            long seed = first + i;
            try {
                addReport(Simulation.run(seed, Wiring.REAL, trace));
            } catch (RuntimeException | Error bug) {
                crashes.add("seed " + seed + " threw " + bug);
            }
            int finished = done.incrementAndGet();
            if (finished % SEEDS_PER_PROGRESS_LINE == 0)
                System.err.printf("%d of %d seeds, %d wrong%n", finished, seeds,
                        violations.size() + crashes.size());
        }
    }

    private void addReport(Report report) {
        events.addAndGet(report.events());
        virtualNanos.addAndGet(report.virtualNanos());
        for (var kind : FaultCounts.Kind.values()) {
            faults.merge(kind, report.counts().get(kind), Long::sum);
        }
        if (report.isVoid()) voidRuns.incrementAndGet();
        if (!report.isClean()) {
            if (violations.size() < REPORTS_SHOWN_MAX) System.out.println(report.describe());
            violations.add(report);
        } else if (trace || seeds == 1) {
            report.lines().forEach(System.out::println);
            System.out.println(report.describe());
        }
    }

    private void printSummary(double seconds) {
        System.out.printf(
                "%d seeds from %d on: %d wrong, %d void; %d events, %.0f virtual seconds in"
                        + " %.0f s%n",
                seeds, first, violations.size() + crashes.size(), voidRuns.get(),
                events.get(), virtualNanos.get() / 1e9, seconds);
        System.out.println("happened: " + Arrays.stream(FaultCounts.Kind.values())
                .map(kind -> kind.name().toLowerCase(Locale.ROOT).replace('_', '-') + " "
                        + faults.getOrDefault(kind, 0L))
                .collect(Collectors.joining(", ")));
        crashes.forEach(System.out::println);
        if (violations.isEmpty() && crashes.isEmpty()) return;
        var wrong = violations.stream().map(Report::seed).sorted().limit(50).toList();
        throw new Failure(Exit.NO, "wrong seeds: " + wrong);
    }
}
