package org.bellwether.bench.run;

import java.io.IOException;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.DoubleStream;
import org.bellwether.server.config.StartException;

/// Runs the parts of the benchmark one after the other, each with servers of its own.
public final class BenchRun {
    private static final int STARTS = 5;

    private BenchRun() {}

    /// @param args the checkout, and then the [options][RunOptions#USAGE]
    public static void main(String... args) throws IOException, StartException {
        var arguments = List.of(args).subList(1, args.length);
        if (arguments.contains("--help")) {
            System.out.println(RunOptions.USAGE);
            return;
        }
        var options = parse(Path.of(args[0]), arguments);
        var against = options.against();
        if (against == null || options.loads().isEmpty()) {
            measureParts(options);
            return;
        }
        try (var launcher = new Launcher(options.dir())) {
            var other = Checkout.of(launcher, options.home(), against);
            System.out.println(new CommitComparison(options, launcher).measure(other));
        }
    }

    private static void measureParts(RunOptions options) throws IOException, StartException {
        var page = new ResultPage();
        for (var part : options.parts()) {
            try (var launcher = new Launcher(options.dir())) {
                describe(options, launcher, page);
                switch (part) {
                    case REDIS -> new RedisComparison(options, launcher).measure(page);
                    case POSTGRES -> PostgresComparison.measure(options, launcher, page);
                    case WARMUP -> WarmUpBench.measure(options, launcher, page);
                    case WATCH -> WatchBench.measure(options, launcher, page);
                    case GRPC -> GrpcComparison.measure(options, launcher, page);
                    case HTTP -> new HttpComparison(options, launcher).measure(page);
                    case SIZE -> SizeBench.measure(options, launcher, page);
                    case IMPORT -> ImportBench.measure(options, launcher, page);
                    case DISTANCE -> DistanceBench.measure(options, launcher, page);
                    case FAILOVER -> FailoverBench.measure(options, launcher, page);
                    case SLOWDISK -> new SlowDiskBench(launcher).measure(options, page);
                    case START -> measureStart(options, launcher, page);
                }
            }
            // A part that fails does not take the earlier figures with it.
            page.write(options.home().resolve("bench/target"));
        }
        System.out.println("wrote " + page.write(options.out()));
    }

    private static RunOptions parse(Path home, List<String> arguments) throws IOException {
        try {
            if (!Launcher.isInstalled("redis-server") || !Launcher.isInstalled("redis-benchmark"))
                throw new IllegalArgumentException(
                        "redis-server or redis-benchmark is not on the PATH");
            return RunOptions.parse(home, arguments);
        } catch (IllegalArgumentException wrong) {
            System.err.println("bench/run: " + wrong.getMessage() + "\n\n" + RunOptions.USAGE);
            System.exit(2);
            throw wrong;
        }
    }

    private static void describe(RunOptions options, Launcher launcher, ResultPage page) {
        page.put("commit", Checkout.at(launcher, options.home()).name());
        page.put("date", LocalDate.now(ZoneOffset.UTC));
        page.put("cores", Runtime.getRuntime().availableProcessors());
        page.put("rounds", options.rounds());
        page.put("seconds", options.turn().toSeconds());
        page.put("limit", BellNodes.MEMORY_LIMIT);
    }

    private static void measureStart(RunOptions options, Launcher launcher, ResultPage page) {
        var seconds = new double[STARTS];
        for (int i = 0; i < STARTS; i++) {
            var nodes = new BellNodes(launcher, options.home());
            long began = System.nanoTime();
            var process = nodes.start(0, List.of("--new"));
            seconds[i] = (System.nanoTime() - began) / 1e9;
            process.destroyForcibly().onExit().join();
        }
        page.put("start", ResultTable.tenths(Spread.of(DoubleStream.of(seconds))));
    }
}
