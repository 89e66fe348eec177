package org.bellwether.bench.run;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/// Compares this checkout with another version by CPU time per request, which depends less on the
/// disk and on other programs than throughput does.
final class CommitComparison {
    static final String LOAD_NAME = "bullmq|sidekiq|(set|get|hset|zadd|lpush|xadd|limiter)(-pipelined|-alone)?";
    static final String USUAL_LOADS = "bullmq,set,set-pipelined,get-pipelined,hset-pipelined,zadd-pipelined";

    private final RunOptions options;
    private final Launcher launcher;
    private final Turns turns;
    private final List<Load> loads;

    CommitComparison(RunOptions options, Launcher launcher) {
        this.options = options;
        this.launcher = launcher;
        this.turns = new Turns(options);
        this.loads = options.loads().stream().flatMap(name -> loadsNamed(name).stream()).toList();
    }

    private List<Load> loadsNamed(String name) {
        if (name.equals("bullmq")) return new BullMqLoads(launcher, options.home()).both();
        var redis = new RedisLoads(launcher);
        var clients = RedisLoads.Clients.MANY;
        if (name.endsWith("-pipelined")) clients = RedisLoads.Clients.PIPELINED;
        if (name.endsWith("-alone")) clients = RedisLoads.Clients.ONE;
        return List.of(switch (name.split("-", -1)[0]) {
            case "sidekiq" -> RedisLoads.sidekiq();
            case "set" -> redis.set(clients, options.keys());
            case "get" -> redis.get(clients, options.keys());
            case "hset" -> redis.hset(clients);
            case "zadd" -> redis.zadd(clients);
            case "lpush" -> redis.lpush(clients);
            case "xadd" -> redis.xadd(clients);
            case "limiter" -> redis.limiter(clients);
            default -> throw new IllegalArgumentException("unknown load " + name);
        });
    }

    /// Returns the report.
    String measure(Checkout other) throws IOException {
        var theirNodes = new BellNodes(launcher, other.directory(), options.memoryLimit());
        var ourNodes = new BellNodes(launcher, options.home(), options.memoryLimit());
        var theirs = start(theirNodes, other.name(), List.of());
        var ours = start(ourNodes, "this checkout", options.setting());
        turns.run();
        var report = """
                This checkout as a multiple of %s: the median of %d rounds, and their range.
                CPU is the time of all three nodes for one request, without the JIT compilers. Loop is that of the leader's
                event loop. If the compilers take more than a tenth, the nodes are not warm: add rounds.

                %s"""
                .formatted(other.name(), options.rounds(), table(ours, theirs));
        return ourNodes.hadElection() || theirNodes.hadElection()
                ? report + "\n\nWarning: there was an election, so a replica may have got the load."
                : report;
    }

    private ServerGroup start(BellNodes nodes, String name, List<String> setting)
            throws IOException {
        var servers = nodes.startAll(name);
        RedisLoads.fillKeys(servers, 0, options.keys());
        RedisLoads.fillCollections(servers);
        if (!setting.isEmpty()) {
            try (var line = servers.connect(0)) {
                line.call(List.of("CONFIG", "SET", setting.getFirst(), setting.getLast()));
            }
        }
        turns.add(servers, loads);
        return servers;
    }

    private ResultTable table(ServerGroup ours, ServerGroup theirs) {
        var table = new ResultTable("load", "CPU, µs", "CPU", "loop", "throughput", "p99",
                "compilers, %");
        List<ToDoubleFunction<Turns.Sample>> figures = List.of(Turns.Sample::microsWithoutCompilers,
                Turns.Sample::loopMicros, Turns.Sample::perSecond, Turns.Sample::p99Millis);
        for (var load : loads) {
            var cells = new ArrayList<>(List.of(load.name(),
                    ResultTable.tenths(turns.figure(ours, load, figures.getFirst()))));
            for (var figure : figures)
                cells.add(ResultTable.hundredths(turns.ratio(ours, theirs, load, figure)));
            cells.add(ResultTable.whole(turns.figure(ours, load,
                    sample -> 100 * sample.compilerMicros() / sample.micros())));
            table.add(cells);
        }
        return table;
    }
}
