package org.bellwether.bench.run;

import java.io.IOException;
import java.util.List;

/// Compares this checkout with Redis on the loads of `--loads`, and writes no page.
final class QuickComparison {
    private QuickComparison() {}

    /// Returns the report.
    static String measure(RunOptions options, Launcher launcher) throws IOException {
        var loads = NamedLoads.chosenBy(options, launcher);
        var nodes = new BellNodes(launcher, options.home(), options.memoryLimit());
        var ours = nodes.startDeployedWithoutTls("Bellwether");
        var redis = new Peers(launcher).deployedRedisWithoutTls("Redis", "redis-server", "always");
        var turns = new Turns();
        for (var servers : List.of(ours, redis)) {
            RedisLoads.fillKeys(servers, 0, options.keys());
            RedisLoads.fillCollections(servers);
            turns.add(servers, loads, options.full());
        }
        turns.run(nodes);
        var table = new ResultTable("load", "Bellwether /s", "Redis", "ratio", "p99, ms", "Redis");
        for (var load : loads) {
            table.add(load.name(),
                    ResultTable.whole(turns.figure(ours, load, Turns.Sample::perSecond)),
                    ResultTable.whole(turns.figure(redis, load, Turns.Sample::perSecond)),
                    ResultTable.hundredths(turns.ratio(ours, redis, load, Turns.Sample::perSecond)),
                    ResultTable.tenths(turns.figure(ours, load, Turns.Sample::p99Millis)),
                    ResultTable.tenths(turns.figure(redis, load, Turns.Sample::p99Millis)));
        }
        return nodes.hadElection()
                ? table + "\n\nWarning: there was an election, so the roles may have changed."
                : table.toString();
    }
}
