package org.bellwether.bench.run;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.bellwether.bench.run.RedisLoads.Clients;

/// Measures Redis clients on Bellwether and on Redis as they are deployed, and what TLS costs each.
///
/// The web process is compared without TLS. Redis reads one TLS record from a connection between
/// two fsyncs, so with TLS, a shared connection would flatter Bellwether.
final class RedisComparison {
    private final RunOptions options;
    private final Launcher launcher;
    private final Turns turns = new Turns();
    private final List<Load> strings = RedisLoads.strings(Clients.MANY);
    private final List<Load> pipelinedStrings = RedisLoads.strings(Clients.PIPELINED);
    private final WebLoads web;
    private final List<Load> jobs = new ArrayList<>();
    private final List<Load> jobsOfOneClient = new ArrayList<>();
    /// The usual loads of applications, which get most of the time.
    private final List<Load> usual = new ArrayList<>();
    private final List<Load> rare = new ArrayList<>();

    /// Systems that are compared with each other: either all have TLS, or none has.
    private record Systems(ServerGroup ours, ServerGroup redis, List<ServerGroup> others) {
        List<ServerGroup> besideRedis() {
            return concat(List.of(ours), others);
        }

        List<LoadRow> rows(List<Load> loads) {
            return loads.stream().map(load -> new LoadRow(load, this)).toList();
        }
    }

    private record LoadRow(Load load, Systems systems) {}

    private interface PeerStarter {
        ServerGroup start(String name, String program, String sync);
    }

    RedisComparison(RunOptions options, Launcher launcher) throws IOException {
        this.options = options;
        this.launcher = launcher;
        this.web = new WebLoads(launcher, options.home());
        if (NodeJsScript.canRun()) {
            var bullMq = new BullMqLoads(launcher, options.home());
            jobs.addAll(bullMq.both(BullMqLoads.CLIENTS));
            jobsOfOneClient.addAll(bullMq.both(1));
        }
        usual.addAll(jobs);
        usual.addAll(List.of(RedisLoads.sidekiq(), RedisLoads.readerBesideWriters()));
        usual.addAll(strings);
        usual.addAll(RedisLoads.collectionsAndScript(Clients.MANY));
        rare.addAll(pipelinedStrings);
        rare.add(RedisLoads.zadd(Clients.PIPELINED));
        rare.addAll(RedisLoads.strings(Clients.ONE));
    }

    void measure(ResultPage page) throws IOException {
        var peers = new Peers(launcher);
        var nodes = newNodes();
        var plainNodes = newNodes();
        var secure = startPeers(nodes.startDeployed("Bellwether"), peers::deployedRedis, "");
        var plain = startPeers(plainNodes.startDeployedWithoutTls("Bellwether without TLS"),
                peers::deployedRedisWithoutTls, " without TLS");
        rare.add(RedisLoads.setAndWait().replacedFor(secure.ours, strings.getFirst()));
        schedule(secure, plain);
        turns.run(nodes, plainNodes);
        if (nodes.hadElection() || plainNodes.hadElection())
            System.err.println("warning: there was an election, so the roles may have changed");

        var usualRows = concat(plain.rows(web.all()), secure.rows(usual));
        var rows = concat(usualRows, secure.rows(rare));
        page.put("redis", launcher.version("redis-server", "--version"));
        page.put("clients", BullMqLoads.CLIENTS);
        page.put("rates", rates(secure.besideRedis(), rows));
        page.put("costs", costs(usualRows));
        page.put("tls", costOfTls(secure, plain));
        page.put("records", librariesByTls(secure.ours, secure.redis, plain.redis));
        page.putChart("rates.svg", chart("Throughput", rows, Turns.Sample::perSecond));
        page.putChart("latency.svg", chart("p99", rows, Turns.Sample::p99Millis));
    }

    private void schedule(Systems secure, Systems plain) throws IOException {
        for (var servers : List.of(secure.ours, secure.redis))
            add(servers, usual, concat(rare, concat(jobsOfOneClient, web.onReplica())));
        for (var servers : secure.others)
            add(servers, List.of(), concat(usual, rare));
        add(plain.ours, concat(web.all(), strings), pipelinedStrings);
        add(plain.redis, concat(web.all(), concat(jobs, strings)),
                concat(pipelinedStrings, jobsOfOneClient));
        for (var servers : plain.others)
            add(servers, List.of(), web.all());
    }

    private BellNodes newNodes() {
        return new BellNodes(launcher, options.home(), BellNodes.DEPLOYED_MEMORY_LIMIT);
    }

    private Systems startPeers(ServerGroup ours, PeerStarter starter, String nameSuffix) {
        var redis = starter.start("Redis" + nameSuffix, "redis-server", "always");
        var others = new ArrayList<ServerGroup>();
        if (Launcher.isInstalled("valkey-server")) {
            var name = "Valkey " + launcher.version("valkey-server", "--version");
            others.add(starter.start(name + nameSuffix, "valkey-server", "always"));
        }
        others.add(starter.start("Redis, `everysec`" + nameSuffix, "redis-server", "everysec"));
        return new Systems(ours, redis, others);
    }

    private void add(ServerGroup servers, List<Load> full, List<Load> brief) throws IOException {
        RedisLoads.fillKeys(servers, 0, RedisLoads.KEYS);
        RedisLoads.fillCollections(servers);
        turns.add(servers, full, options.full());
        turns.add(servers, brief, options.brief());
    }

    private ResultTable rates(List<ServerGroup> columns, List<LoadRow> rows) {
        var table = new ResultTable(Stream
                .concat(Stream.of("load", "Redis /s"), columns.stream().map(ServerGroup::name))
                .toList());
        for (var row : rows) {
            var load = row.load;
            var redis = row.systems.redis;
            var cells = new ArrayList<>(List.of(load.name(),
                    ResultTable.whole(turns.figure(redis, load, Turns.Sample::perSecond))));
            for (var each : row.systems.besideRedis())
                cells.add(throughput(each, redis, load));
            table.add(cells);
        }
        return table;
    }

    private ResultTable costs(List<LoadRow> rows) {
        var table = new ResultTable("load", "p99, ms", "Redis", "loop, µs", "Redis", "all, µs",
                "Redis");
        List<ToDoubleFunction<Turns.Sample>> figures = List.of(Turns.Sample::p99Millis,
                Turns.Sample::loopMicros, Turns.Sample::micros);
        for (var row : rows) {
            var load = row.load;
            var cells = new ArrayList<>(List.of(load.name()));
            for (var figure : figures) {
                cells.add(ResultTable.tenths(turns.figure(row.systems.ours, load, figure)));
                cells.add(ResultTable.tenths(turns.figure(row.systems.redis, load, figure)));
            }
            table.add(cells);
        }
        return table;
    }

    private ResultTable costOfTls(Systems secure, Systems plain) {
        var table = new ResultTable("load", "Bellwether", "Redis");
        for (var load : concat(strings, pipelinedStrings)) {
            table.add(load.name(), throughput(secure.ours, plain.ours, load),
                    throughput(secure.redis, plain.redis, load));
        }
        return table;
    }

    private ResultTable librariesByTls(ServerGroup ours, ServerGroup redis,
            ServerGroup plainRedis) {
        var table = new ResultTable("load", "Redis without TLS /s", "Redis with TLS",
                "Bellwether with TLS");
        for (var load : concat(web.onReplica(), concat(jobs, jobsOfOneClient))) {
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

    private String chart(String name, List<LoadRow> rows, ToDoubleFunction<Turns.Sample> figure) {
        var bars = new LinkedHashMap<String, Double>();
        for (var row : rows) {
            var ratio = turns.ratio(row.systems.ours, row.systems.redis, row.load, figure);
            if (!Double.isNaN(ratio.median())) bars.put(row.load.name(), ratio.median());
        }
        var title = name + " of Bellwether, as a multiple of that of Redis";
        return RatioChart.svg(title, "Redis, appendfsync always", bars);
    }
}
