package org.bellwether.bench.run;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.bellwether.bench.run.RedisLoads.Clients;

/// Measures Redis clients on Bellwether and on Redis as they are deployed, and what TLS costs each.
final class RedisComparison {
    private final RunOptions options;
    private final Launcher launcher;
    private final Turns turns = new Turns();
    private final List<Load> strings = RedisLoads.strings(Clients.MANY);
    private final List<Load> pipelinedStrings = RedisLoads.strings(Clients.PIPELINED);
    private final List<Load> jobs = new ArrayList<>();
    private final List<Load> jobsOfOneClient = new ArrayList<>();
    /// The usual loads of applications, which get most of the time.
    private final List<Load> usual = new ArrayList<>();
    private final List<Load> rare = new ArrayList<>();

    RedisComparison(RunOptions options, Launcher launcher) throws IOException {
        this.options = options;
        this.launcher = launcher;
        if (BullMqLoads.canRun()) {
            var bullMq = new BullMqLoads(launcher, options.home());
            jobs.addAll(bullMq.both(BullMqLoads.CLIENTS));
            jobsOfOneClient.addAll(bullMq.both(1));
        }
        usual.addAll(jobs);
        usual.addAll(List.of(RedisLoads.sidekiq(), RedisLoads.readerBesideWriters()));
        usual.addAll(strings);
        usual.addAll(RedisLoads.collectionsAndScript(Clients.MANY));
        rare.addAll(pipelinedStrings);
        rare.addAll(RedisLoads.collectionsAndScript(Clients.PIPELINED));
        rare.addAll(RedisLoads.strings(Clients.ONE));
    }

    void measure(ResultPage page) throws IOException {
        var peers = new Peers(launcher);
        var nodes = newNodes();
        var ours = nodes.startDeployed("Bellwether");
        var redis = peers.deployedRedis("Redis", "redis-server", "always");
        var others = startOthers(peers);
        var plainOurs = newNodes().startDeployedWithoutTls("Bellwether without TLS");
        var plainRedis = peers.deployedRedisWithoutTls("Redis without TLS");
        rare.add(RedisLoads.setAndWait().replacedFor(ours, strings.getFirst()));
        for (var servers : List.of(ours, redis))
            add(servers, usual, concat(rare, jobsOfOneClient));
        for (var servers : others)
            add(servers, List.of(), concat(usual, rare));
        add(plainOurs, strings, pipelinedStrings);
        add(plainRedis, concat(jobs, strings), concat(pipelinedStrings, jobsOfOneClient));
        turns.run(nodes);
        if (nodes.hadElection())
            System.err.println("warning: there was an election, so the loop may be a replica's");

        page.put("redis", launcher.version("redis-server", "--version"));
        page.put("clients", BullMqLoads.CLIENTS);
        page.put("rates", rates(redis, concat(List.of(ours), others)));
        page.put("costs", costs(ours, redis));
        page.put("tls", costOfTls(ours, plainOurs, redis, plainRedis));
        if (!jobs.isEmpty()) page.put("records", jobsByTls(ours, redis, plainRedis));
        page.putChart("rates.svg", chart("Throughput of Bellwether, as a multiple of that of Redis",
                load -> turns.ratio(ours, redis, load, Turns.Sample::perSecond)));
        page.putChart("latency.svg", chart("p99 of Bellwether, as a multiple of that of Redis",
                load -> turns.ratio(ours, redis, load, Turns.Sample::p99Millis)));
    }

    private BellNodes newNodes() {
        return new BellNodes(launcher, options.home(), BellNodes.DEPLOYED_MEMORY_LIMIT);
    }

    private List<ServerGroup> startOthers(Peers peers) {
        var everysec = peers.deployedRedis("Redis, `everysec`", "redis-server", "everysec");
        if (!Launcher.isInstalled("valkey-server")) return List.of(everysec);
        var name = "Valkey " + launcher.version("valkey-server", "--version");
        return List.of(peers.deployedRedis(name, "valkey-server", "always"), everysec);
    }

    private void add(ServerGroup servers, List<Load> full, List<Load> brief) throws IOException {
        RedisLoads.fillKeys(servers, 0, RedisLoads.KEYS);
        RedisLoads.fillCollections(servers);
        turns.add(servers, full, options.full());
        turns.add(servers, brief, options.brief());
    }

    private ResultTable rates(ServerGroup redis, List<ServerGroup> systems) {
        var table = new ResultTable(Stream
                .concat(Stream.of("load", "Redis /s"), systems.stream().map(ServerGroup::name))
                .toList());
        for (var load : concat(usual, rare)) {
            var cells = new ArrayList<>(List.of(load.name(),
                    ResultTable.whole(turns.figure(redis, load, Turns.Sample::perSecond))));
            for (var each : systems)
                cells.add(throughput(each, redis, load));
            table.add(cells);
        }
        return table;
    }

    private ResultTable costs(ServerGroup ours, ServerGroup redis) {
        var table = new ResultTable("load", "p99, ms", "Redis", "loop, µs", "Redis", "all, µs",
                "Redis");
        List<ToDoubleFunction<Turns.Sample>> figures = List.of(Turns.Sample::p99Millis,
                Turns.Sample::loopMicros, Turns.Sample::micros);
        for (var load : usual) {
            var cells = new ArrayList<>(List.of(load.name()));
            for (var figure : figures) {
                cells.add(ResultTable.tenths(turns.figure(ours, load, figure)));
                cells.add(ResultTable.tenths(turns.figure(redis, load, figure)));
            }
            table.add(cells);
        }
        return table;
    }

    private ResultTable costOfTls(ServerGroup ours, ServerGroup plainOurs, ServerGroup redis,
            ServerGroup plainRedis) {
        var table = new ResultTable("load", "Bellwether", "Redis");
        for (var load : concat(strings, pipelinedStrings)) {
            table.add(load.name(), throughput(ours, plainOurs, load),
                    throughput(redis, plainRedis, load));
        }
        return table;
    }

    private ResultTable jobsByTls(ServerGroup ours, ServerGroup redis, ServerGroup plainRedis) {
        var table = new ResultTable("load", "Redis without TLS /s", "Redis with TLS",
                "Bellwether with TLS");
        for (var load : concat(jobs, jobsOfOneClient)) {
            table.add(load.name(),
                    ResultTable.whole(turns.figure(plainRedis, load, Turns.Sample::perSecond)),
                    throughput(redis, plainRedis, load), throughput(ours, plainRedis, load));
        }
        return table;
    }

    private String throughput(ServerGroup servers, ServerGroup base, Load load) {
        return ResultTable.hundredths(turns.ratio(servers, base, load, Turns.Sample::perSecond));
    }

    private static <T> List<T> concat(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    private String chart(String title, Function<Load, Spread> ratio) {
        var bars = new LinkedHashMap<String, Double>();
        for (var load : concat(usual, rare)) {
            double figure = ratio.apply(load).median();
            if (!Double.isNaN(figure)) bars.put(load.name(), figure);
        }
        return RatioChart.svg(title, "Redis, appendfsync always", bars);
    }
}
