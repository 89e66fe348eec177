package org.bellwether.bench.run;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/// Measures Redis clients on Bellwether, on Redis with `appendfsync always`, and on the other peers.
final class RedisComparison {
    private final RunOptions options;
    private final Launcher launcher;
    private final Turns turns;
    private final List<Load> loads = new ArrayList<>();
    /// `SET` and `GET`, without and with pipelines.
    private final List<Load> plain = new ArrayList<>();

    RedisComparison(RunOptions options, Launcher launcher) {
        this.options = options;
        this.launcher = launcher;
        this.turns = new Turns(options);
        var redis = new RedisLoads(launcher);
        if (BullMqLoads.canRun()) loads.addAll(new BullMqLoads(launcher, options.home()).both());
        loads.add(RedisLoads.sidekiq());
        for (var clients : RedisLoads.Clients.values()) {
            var strings = List.of(redis.set(clients, RedisLoads.KEYS),
                    redis.get(clients, RedisLoads.KEYS));
            loads.addAll(strings);
            if (clients == RedisLoads.Clients.ONE) continue;
            plain.addAll(strings);
            loads.addAll(redis.collectionsAndScript(clients));
        }
        loads.add(RedisLoads.replicatedSet());
    }

    void measure(ResultPage page) throws IOException {
        var peers = new Peers(launcher);
        var secureNodes = new BellNodes(launcher, options.home());
        var open = secureNodes.startAll("Bellwether with TLS");
        RedisLoads.fillKeys(open, 0, RedisLoads.KEYS);
        var secure = secureNodes.secure(open.name());
        turns.add(secure, plain);
        var ratis = peers.ratis("Ratis");
        // Its store knows only `SET` and `GET`.
        new RedisLoads(launcher).set(RedisLoads.Clients.PIPELINED, RedisLoads.KEYS).generator()
                .run(ratis, options.turn(), 3 * RedisLoads.KEYS);
        turns.add(ratis, plain);
        var others = startOthers(peers);
        var redis = add(peers.redis("Redis", "redis-server", "always"), loads);
        var ours = add(new BellNodes(launcher, options.home()).startAll("Bellwether"), loads);
        turns.run();

        page.put("redis", launcher.version("redis-server", "--version"));
        page.put("rates", rates(redis, Stream.concat(Stream.of(ours), others.stream()).toList()));
        page.put("costs", costs(ours, redis));
        page.put("tls", besideOurs(secure, ours));
        page.put("ratis", besideOurs(ratis, ours));
        page.putChart("rates.svg", chart("Throughput of Bellwether, as a multiple of that of Redis",
                load -> turns.ratio(ours, redis, load, Turns.Sample::perSecond)));
        page.putChart("latency.svg", chart("p99 of Bellwether, as a multiple of that of Redis",
                load -> turns.ratio(ours, redis, load, Turns.Sample::p99Millis)));
    }

    private List<ServerGroup> startOthers(Peers peers) throws IOException {
        var others = new ArrayList<ServerGroup>();
        // The last load has `WAIT`.
        var withoutWait = loads.subList(0, loads.size() - 1);
        if (Launcher.isInstalled("valkey-server")) {
            var name = "Valkey " + launcher.version("valkey-server", "--version");
            others.add(add(peers.redis(name, "valkey-server", "always"), loads));
        }
        if (Launcher.isInstalled("kvrocks")) {
            var name = "Kvrocks " + launcher.version("kvrocks", "--version");
            var kvrocks = peers.kvrocks(name);
            RedisLoads.fillKeys(kvrocks, 0, RedisLoads.KEYS);
            RedisLoads.fillCollections(kvrocks);
            turns.addAccepted(kvrocks, withoutWait.stream()
                    .filter(load -> !load.name().startsWith("BullMQ")).toList());
            others.add(kvrocks);
        }
        others.add(add(peers.redis("Redis, `everysec`", "redis-server", "everysec"), withoutWait));
        var against = options.against();
        if (against != null) {
            var other = Checkout.of(launcher, options.home(), against);
            others.addFirst(
                    add(new BellNodes(launcher, other.directory()).startAll(other.name()), loads));
        }
        return others;
    }

    private ServerGroup add(ServerGroup servers, List<Load> itsLoads) throws IOException {
        RedisLoads.fillKeys(servers, 0, RedisLoads.KEYS);
        RedisLoads.fillCollections(servers);
        turns.add(servers, itsLoads);
        return servers;
    }

    private ResultTable rates(ServerGroup redis, List<ServerGroup> systems) {
        var table = new ResultTable(Stream
                .concat(Stream.of("load", "Redis /s"), systems.stream().map(ServerGroup::name))
                .toList());
        for (var load : loads) {
            var cells = new ArrayList<>(List.of(load.name(),
                    ResultTable.whole(turns.figure(redis, load, Turns.Sample::perSecond))));
            for (var each : systems)
                cells.add(ResultTable
                        .hundredths(turns.ratio(each, redis, load, Turns.Sample::perSecond)));
            table.add(cells);
        }
        return table;
    }

    private ResultTable costs(ServerGroup ours, ServerGroup redis) {
        var table = new ResultTable("load", "p99, ms", "Redis", "loop, µs", "Redis", "all, µs",
                "Redis");
        List<ToDoubleFunction<Turns.Sample>> figures = List.of(Turns.Sample::p99Millis,
                Turns.Sample::loopMicros, Turns.Sample::micros);
        for (var load : loads) {
            var cells = new ArrayList<>(List.of(load.name()));
            for (var figure : figures) {
                cells.add(ResultTable.tenths(turns.figure(ours, load, figure)));
                cells.add(ResultTable.tenths(turns.figure(redis, load, figure)));
            }
            table.add(cells);
        }
        return table;
    }

    private ResultTable besideOurs(ServerGroup other, ServerGroup ours) {
        var table = new ResultTable("load", "throughput", "p99", "CPU time");
        for (var load : plain) {
            table.add(load.name(),
                    ResultTable.hundredths(turns.ratio(other, ours, load, Turns.Sample::perSecond)),
                    ResultTable.hundredths(turns.ratio(other, ours, load, Turns.Sample::p99Millis)),
                    ResultTable.hundredths(turns.ratio(other, ours, load, Turns.Sample::micros)));
        }
        return table;
    }

    private String chart(String title, Function<Load, Spread> ratio) {
        var bars = new LinkedHashMap<String, Double>();
        for (var load : loads) {
            double figure = ratio.apply(load).median();
            if (!Double.isNaN(figure)) bars.put(load.name(), figure);
        }
        return RatioChart.svg(title, "Redis, appendfsync always", bars);
    }
}
