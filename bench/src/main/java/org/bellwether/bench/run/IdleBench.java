package org.bellwether.bench.run;

import java.time.Duration;

/// Measures the CPU time of deployed servers that have no clients.
final class IdleBench {
    private static final Duration SETTLE = Duration.ofSeconds(10);
    /// Includes one periodic garbage collection.
    private static final Duration TIME = Duration.ofSeconds(30);

    private IdleBench() {}

    static void measure(RunOptions options, Launcher launcher, ResultPage page) {
        var ours = new BellNodes(launcher, options.home(), BellNodes.DEPLOYED_MEMORY_LIMIT)
                .startDeployed("Bellwether");
        var redis = new Peers(launcher).deployedRedis("Redis", "redis-server", "always");
        Polling.pause(SETTLE);
        var oursBefore = ours.processorTime();
        var redisBefore = redis.processorTime();
        Polling.pause(TIME);
        page.put("idle", percentPerServer(ours, oursBefore));
        page.put("redisidle", percentPerServer(redis, redisBefore));
    }

    private static String percentPerServer(ServerGroup servers, Duration before) {
        var each = servers.processorTime().minus(before).dividedBy(servers.processes().size());
        return ResultTable.tenths(100.0 * each.toNanos() / TIME.toNanos());
    }
}
