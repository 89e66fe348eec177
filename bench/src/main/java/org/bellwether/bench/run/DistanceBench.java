package org.bellwether.bench.run;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// Measures a `SET` on nodes that are far apart: alone, and beside clients with scripts of 100 commands.
/// The clients reach the leader without a delay.
final class DistanceBench {
    private static final Duration ROUND_TRIP = Duration.ofMillis(50);
    private static final int SETS = 100;
    private static final int WARM_UP_SCRIPTS = 5_000;
    private static final String SCRIPT = "for field = 1, 100 do"
            + " redis.call('HINCRBY', KEYS[1], field, 1) end";

    private DistanceBench() {}

    static void measure(RunOptions options, Launcher launcher, ResultPage page) {
        var nodes = new BellNodes(launcher, options.home());
        nodes.setRoundTrip(ROUND_TRIP);
        var servers = nodes.startAll("distant");
        var scripts = List.of("-r", "1000", "EVALSHA", RedisLoads.loadScript(servers, SCRIPT), "1",
                "hash:__rand_int__");
        benchmark(launcher, servers, "-n", WARM_UP_SCRIPTS, scripts);
        var alone = benchmark(launcher, servers, "-c", 1, "-n", SETS, "SET", "key", "value");
        var others = launcher.start("redis-benchmark", "-q", "-p", servers.port(), "-n",
                Integer.MAX_VALUE, scripts);
        var beside = benchmark(launcher, servers, "-c", 1, "-n", SETS, "SET", "key", "value");
        // `redis-benchmark` ends at the first error.
        if (!others.process().isAlive()) throw new IllegalStateException(others.output());
        page.put("distance", new ResultTable("`SET`", "median, ms", "p99, ms")
                .add("alone", ResultTable.whole(alone[3]), ResultTable.whole(alone[5]))
                .add("beside the scripts", ResultTable.whole(beside[3]),
                        ResultTable.whole(beside[5])));
    }

    /// Returns the rate and the latencies of `redis-benchmark`: mean, least, p50, p95, p99, most.
    private static double[] benchmark(Launcher launcher, ServerGroup servers, Object... arguments) {
        var row = launcher.run("redis-benchmark", "--csv", "-p", servers.port(), List.of(arguments))
                .strip().lines().toList().getLast();
        var cells = row.replace("\"", "").split(",", -1);
        return Stream.of(cells).skip(cells.length - 7L).mapToDouble(Double::parseDouble).toArray();
    }
}
