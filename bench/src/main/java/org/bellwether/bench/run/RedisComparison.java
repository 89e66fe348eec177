package org.bellwether.bench.run;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Stream;
import org.bellwether.bench.run.RedisLoads.Clients;

/// Measures single Redis commands on Bellwether and on Redis, as they are deployed.
final class RedisComparison {
    private final RunOptions options;
    private final Launcher launcher;
    private final Turns turns = new Turns();

    RedisComparison(RunOptions options, Launcher launcher) {
        this.options = options;
        this.launcher = launcher;
    }

    void measure(ResultPage page) throws IOException {
        var nodes = new BellNodes(launcher, options.home(), BellNodes.DEPLOYED_MEMORY_LIMIT);
        var ours = nodes.startDeployed("Bellwether");
        var peers = new Peers(launcher);
        var redis = peers.deployedRedis("Redis", "redis-server", "always");
        var others = new ArrayList<ServerGroup>();
        if (Launcher.isInstalled("valkey-server")) {
            var name = "Valkey " + launcher.version("valkey-server", "--version");
            others.add(peers.deployedRedis(name, "valkey-server", "always"));
        }
        others.add(peers.deployedRedis("Redis, `everysec`", "redis-server", "everysec"));

        var usual = usualLoads();
        var rare = rareLoads(ours);
        var all = concat(usual, rare);
        add(ours, usual, rare);
        add(redis, usual, rare);
        for (var servers : others)
            add(servers, List.of(), all);
        turns.run(nodes);
        if (nodes.hadElection())
            System.err.println("warning: there was an election, so the roles may have changed");

        page.put("redis", launcher.version("redis-server", "--version"));
        page.put("rates", table(all, redis, concat(List.of(ours), others)));
        page.putChart("rates.svg", chart(all, ours, redis));
    }

    /// The usual loads of applications, which get most of the time.
    private static List<Load> usualLoads() {
        var loads = new ArrayList<>(
                List.of(RedisLoads.sidekiq(), RedisLoads.readerBesideWriters()));
        loads.addAll(RedisLoads.strings(Clients.MANY));
        loads.addAll(RedisLoads.collectionsAndScript(Clients.MANY));
        return loads;
    }

    private static List<Load> rareLoads(ServerGroup ours) {
        var loads = new ArrayList<>(RedisLoads.strings(Clients.PIPELINED));
        loads.add(RedisLoads.zadd(Clients.PIPELINED));
        loads.addAll(RedisLoads.strings(Clients.ONE));
        var set = RedisLoads.strings(Clients.MANY).getFirst();
        loads.add(RedisLoads.setAndWait().replacedFor(ours, set));
        return loads;
    }

    private void add(ServerGroup servers, List<Load> full, List<Load> brief) throws IOException {
        RedisLoads.fillKeys(servers, 0, RedisLoads.KEYS);
        RedisLoads.fillCollections(servers);
        turns.add(servers, full, options.full());
        turns.add(servers, brief, options.brief());
    }

    /// @param columns begin with Bellwether
    private ResultTable table(List<Load> loads, ServerGroup redis, List<ServerGroup> columns) {
        var headings = new ArrayList<>(List.of("load", "Redis /s"));
        columns.forEach(servers -> headings.add(servers.name()));
        headings.addAll(List.of("p99 of Bellwether, ms", "of Redis"));
        var table = new ResultTable(headings);
        for (var load : loads) {
            var cells = new ArrayList<>(List.of(load.name(),
                    ResultTable.whole(turns.figure(redis, load, Turns.Sample::perSecond))));
            for (var servers : columns) {
                var ratio = turns.ratio(servers, redis, load, Turns.Sample::perSecond);
                cells.add(ResultTable.hundredths(ratio));
            }
            for (var servers : List.of(columns.getFirst(), redis))
                cells.add(ResultTable.tenths(turns.figure(servers, load, Turns.Sample::p99Millis)));
            table.add(cells);
        }
        return table;
    }

    private String chart(List<Load> loads, ServerGroup ours, ServerGroup redis) {
        var bars = new LinkedHashMap<String, Double>();
        for (var load : loads) {
            double ratio = turns.ratio(ours, redis, load, Turns.Sample::perSecond).median();
            if (!Double.isNaN(ratio)) bars.put(load.name(), ratio);
        }
        return RatioChart.svg("Throughput of Bellwether, as a multiple of that of Redis",
                "Redis, appendfsync always", bars);
    }

    private static <T> List<T> concat(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
