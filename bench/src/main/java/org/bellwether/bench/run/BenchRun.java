package org.bellwether.bench.run;

import java.io.IOException;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;

/// Runs the parts of the benchmark one after the other, each with servers of its own.
public final class BenchRun {
    private BenchRun() {}

    /// @param args the checkout, and then the [options][RunOptions#USAGE]
    public static void main(String... args) throws IOException {
        var arguments = List.of(args).subList(1, args.length);
        if (arguments.contains("--help")) {
            System.out.println(RunOptions.USAGE);
            return;
        }
        var options = parse(Path.of(args[0]), arguments);
        if (options.loads().isEmpty() && options.sweep().isEmpty()) {
            measureParts(options);
            return;
        }
        try (var launcher = new Launcher(options.dir())) {
            if (options.sweep().isEmpty())
                System.out.println(compareLoads(options, launcher));
            else
                CommandSweep.print(options, launcher);
        }
    }

    private static String compareLoads(RunOptions options, Launcher launcher) throws IOException {
        var against = options.against();
        if (against == null) return QuickComparison.measure(options, launcher);
        var other = Checkout.of(launcher, options.home(), against);
        return new CommitComparison(options, launcher).measure(other);
    }

    /// A part that fails keeps its earlier sections, and the run goes on.
    private static void measureParts(RunOptions options) throws IOException {
        var failed = new ArrayList<RunOptions.Part>();
        for (var part : options.parts()) {
            var name = RunOptions.Part.names(List.of(part));
            long began = System.nanoTime();
            try (var launcher = new Launcher(options.dir())) {
                if (!measureAndWrite(part, options, launcher)) failed.add(part);
                launcher.saveOutput(options.dir().resolve(name + ".log"));
            }
            System.out.printf("the part %s took %.0f s%n", name,
                    (System.nanoTime() - began) / 1e9);
        }
        if (failed.isEmpty()) return;
        System.err.println("bench/run: repeat the failed parts with --only "
                + RunOptions.Part.names(failed) + " --out " + options.out());
        System.exit(1);
    }

    private static boolean measureAndWrite(RunOptions.Part part, RunOptions options,
            Launcher launcher) {
        try {
            var page = newPage(options, launcher);
            measure(part, options, launcher, page);
            System.out.println("wrote " + page.write(options.out()));
            return true;
        } catch (IOException | RuntimeException failure) {
            failure.printStackTrace();
            return false;
        }
    }

    private static void measure(RunOptions.Part part, RunOptions options, Launcher launcher,
            ResultPage page) throws IOException {
        switch (part) {
            case REDIS -> new RedisComparison(options, launcher).measure(page);
            case SWEEP -> CommandSweep.measure(options, launcher, page);
            case JOBS -> ApplicationComparison.measure(options, launcher, page);
            case DISKS -> QuickComparison.measureDisks(options, page);
            case GRPC -> GrpcComparison.measure(options, launcher, page);
            case JAVA -> JavaClientComparison.measure(options, launcher, page);
            case IMPORT -> ImportBench.measure(options, launcher, page);
            case BACKLOG -> BacklogBench.measure(options, launcher, page);
            case ZONES -> ApplicationComparison.measureAcrossZones(options, launcher, page);
            case FAILOVER -> FailoverBench.measure(options, launcher, page);
            case SLOWDISK -> new SlowDiskBench(launcher).measure(options, page);
        }
    }

    private static RunOptions parse(Path home, List<String> arguments) throws IOException {
        try {
            for (var program : List.of("redis-server", "redis-benchmark", "cc", "openssl")) {
                if (!Launcher.isInstalled(program))
                    throw new IllegalArgumentException(program + " is not on the PATH");
            }
            return RunOptions.parse(home, arguments);
        } catch (IllegalArgumentException wrong) {
            System.err.println("bench/run: " + wrong.getMessage() + "\n\n" + RunOptions.USAGE);
            System.exit(2);
            throw wrong;
        }
    }

    private static ResultPage newPage(RunOptions options, Launcher launcher) {
        var page = new ResultPage("Measured for commit %s on %s, with %d cores.".formatted(
                Checkout.at(launcher, options.home()).name(), LocalDate.now(ZoneOffset.UTC),
                Runtime.getRuntime().availableProcessors()));
        page.put("rounds", options.rounds());
        page.put("full", options.full());
        page.put("brief", options.brief());
        return page;
    }
}
