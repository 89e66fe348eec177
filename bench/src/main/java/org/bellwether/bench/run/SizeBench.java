package org.bellwether.bench.run;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/// Measures what many keys cost: two clusters take turns, one with many keys and one with few.
final class SizeBench {
    private static final int MILLION = 1_000_000;
    private static final String SMALL_LIMIT = "512m";
    private static final Duration COUNT_MAX = Duration.ofMinutes(10);

    private SizeBench() {}

    static void measure(RunOptions options, Launcher launcher, ResultPage page) throws IOException {
        var nodes = new BellNodes(launcher, options.home());
        var many = nodes.startAll("many keys");
        var table = new ResultTable("keys", "leader's memory, MB");
        int filled = 0;
        for (int keys : IntStream.of(0, Math.min(MILLION, options.keys()), options.keys())
                .distinct()
                .toArray()) {
            System.err.println("writing " + keys + " keys");
            RedisLoads.fillKeys(many, filled, keys);
            filled = keys;
            many.awaitQuiet();
            table.add(ResultTable.whole(keys), ResultTable.whole((double) many.leaderMegabytes()));
        }
        page.put("memory", table);

        var control = new BellNodes(launcher, options.home());
        var few = control.startAll("few keys");
        RedisLoads.fillKeys(few, 0, RedisLoads.KEYS);
        var ratios = new ResultTable("`--memory-limit`", "`SET`", "`GET`");
        ratios.add(compare(options, few, many, BellNodes.MEMORY_LIMIT, control, nodes));
        page.put("restart", ResultTable.tenths(nodes.restart(2).toMillis() / 1e3));
        var small = nodes.restartAll(SMALL_LIMIT);
        awaitCountedKeys(small);
        ratios.add(compare(options, few, small, SMALL_LIMIT, control, nodes));
        page.put("keys", ResultTable.whole(options.keys()));
        page.put("size", ratios);
    }

    /// After its start, a node reads all keys once, which would outlast the warm-up.
    private static void awaitCountedKeys(ServerGroup servers) {
        for (int node = 0; node < servers.processes().size(); node++) {
            int port = servers.port() + node;
            Polling.await("the count of the keys", COUNT_MAX, () -> RedisLine
                    .answers(port, "INFO", "memory").matches("(?s).*used_memory:[1-9].*"));
        }
    }

    /// Returns a row with the throughput for many keys, as a multiple of that for few.
    private static List<String> compare(RunOptions options, ServerGroup few, ServerGroup many,
            String limit, BellNodes... clusters) throws IOException {
        var clients = RedisLoads.Clients.MANY;
        var set = RedisLoads.set(clients, RedisLoads.KEYS)
                .replacedFor(many, RedisLoads.set(clients, options.keys()));
        var get = RedisLoads.get(clients, RedisLoads.KEYS)
                .replacedFor(many, RedisLoads.get(clients, options.keys()));
        var turns = new Turns();
        turns.add(few, List.of(set, get), options.brief());
        turns.add(many, List.of(set, get), options.brief());
        turns.run(clusters);
        return List.of(limit,
                ResultTable.hundredths(turns.ratio(many, few, set, Turns.Sample::perSecond)),
                ResultTable.hundredths(turns.ratio(many, few, get, Turns.Sample::perSecond)));
    }
}
