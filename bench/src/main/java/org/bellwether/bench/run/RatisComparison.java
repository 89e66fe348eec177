package org.bellwether.bench.run;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Measures `SET` and `GET` on Bellwether and on a small store that is built on Apache Ratis.
final class RatisComparison {
    private static final int FILLED_TOGETHER = 500;

    private RatisComparison() {}

    static void measure(RunOptions options, Launcher launcher, ResultPage page) throws IOException {
        var nodes = new BellNodes(launcher, options.home());
        var ours = nodes.startAll("Bellwether");
        var ratis = new Peers(launcher).ratis("Ratis");
        var loads = new ArrayList<>(RedisLoads.strings(RedisLoads.Clients.MANY));
        loads.addAll(RedisLoads.strings(RedisLoads.Clients.PIPELINED));
        var turns = new Turns();
        for (var servers : List.of(ours, ratis)) {
            fillBySet(servers);
            turns.add(servers, loads, options.brief());
        }
        turns.run(nodes);
        var table = new ResultTable("load", "throughput", "p99", "CPU time");
        for (var load : loads) {
            table.add(load.name(),
                    ResultTable.hundredths(turns.ratio(ratis, ours, load, Turns.Sample::perSecond)),
                    ResultTable.hundredths(turns.ratio(ratis, ours, load, Turns.Sample::p99Millis)),
                    ResultTable.hundredths(turns.ratio(ratis, ours, load, Turns.Sample::micros)));
        }
        page.put("ratis", table);
    }

    /// The store on Ratis has no `MSET`.
    private static void fillBySet(ServerGroup servers) throws IOException {
        try (var line = servers.connect(0)) {
            for (int first = 0; first < RedisLoads.KEYS; first += FILLED_TOGETHER) {
                line.callAll(IntStream.range(first, first + FILLED_TOGETHER)
                        .mapToObj(i -> List.of("SET", RedisLoads.key(i), RedisLoads.VALUE))
                        .toList());
            }
        }
    }
}
