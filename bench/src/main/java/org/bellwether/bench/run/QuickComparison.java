package org.bellwether.bench.run;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.bellwether.bench.run.RedisLoads.Clients;

/// Compares this checkout with Redis on a few loads.
final class QuickComparison {
    private QuickComparison() {}

    /// Returns the report for `--loads`.
    static String measure(RunOptions options, Launcher launcher) throws IOException {
        return compare(options, launcher, options.disks(), NamedLoads.chosenBy(options, launcher));
    }

    /// Measures the writes that wait for the disk on both slow disks.
    static void measureDisks(RunOptions options, ResultPage page) throws IOException {
        for (var disks : List.of(DiskModel.SLEEP, DiskModel.DEVICE)) {
            try (var launcher = new Launcher(options.dir())) {
                var loads = new ArrayList<Load>();
                for (var clients : List.of(Clients.ONE, Clients.TEN, Clients.MANY))
                    loads.add(RedisLoads.set(clients, RedisLoads.KEYS));
                loads.add(RedisLoads.sidekiq());
                loads.addAll(new WebLoads(launcher, options.home()).onReplica());
                page.put(disks.name().toLowerCase(Locale.ROOT),
                        compare(options, launcher, disks, loads));
            }
        }
    }

    private static String compare(RunOptions options, Launcher launcher, DiskModel disks,
            List<Load> loads) throws IOException {
        var nodes = new BellNodes(launcher, options.home(), options.memoryLimit()).on(disks);
        var ours = nodes.startDeployedWithoutTls("Bellwether");
        var redis = new Peers(launcher, disks).deployedRedisWithoutTls("Redis", "redis-server",
                "always");
        var turns = new Turns();
        for (var servers : List.of(ours, redis)) {
            RedisLoads.fillKeys(servers, 0,
                    options.loads().isEmpty() ? RedisLoads.KEYS : options.keys());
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
