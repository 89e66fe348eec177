package org.bellwether.bench.run;

import java.util.List;
import java.io.IOException;
import java.util.function.Function;
import java.util.stream.IntStream;

/// Measures what many keys cost: two clusters take turns, one with many keys and one with few.
final class SizeBench {
    private static final int MILLION = 1_000_000;
    private static final String SMALL_LIMIT = "512m";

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

        var few = new BellNodes(launcher, options.home()).startAll("few keys");
        RedisLoads.fillKeys(few, 0, RedisLoads.KEYS);
        var ratios = new ResultTable("`--memory-limit`", "`SET`", "`GET`");
        ratios.add(compare(options, launcher, few, many, BellNodes.MEMORY_LIMIT));
        page.put("restart", ResultTable.tenths(nodes.restart(2).toMillis() / 1e3));
        ratios.add(compare(options, launcher, few, nodes.restartAll(SMALL_LIMIT), SMALL_LIMIT));
        page.put("keys", ResultTable.whole(options.keys()));
        page.put("size", ratios);
    }

    /// Returns a row with the throughput for many keys, as a multiple of that for few.
    private static List<String> compare(RunOptions options, Launcher launcher, ServerGroup few,
            ServerGroup many, String limit) throws IOException {
        var redis = new RedisLoads(launcher);
        Function<ServerGroup, Integer> keys = servers -> servers.equals(few)
                ? RedisLoads.KEYS
                : options.keys();
        var set = new Load("`SET`", (servers, time, requests) -> redis
                .set(RedisLoads.Clients.MANY, keys.apply(servers)).generator()
                .run(servers, time, requests));
        var get = new Load("`GET`", (servers, time, requests) -> redis
                .get(RedisLoads.Clients.MANY, keys.apply(servers)).generator()
                .run(servers, time, requests));
        var turns = new Turns(options);
        turns.add(few, List.of(set, get));
        turns.add(many, List.of(set, get));
        turns.run();
        return List.of(limit,
                ResultTable.hundredths(turns.ratio(many, few, set, Turns.Sample::perSecond)),
                ResultTable.hundredths(turns.ratio(many, few, get, Turns.Sample::perSecond)));
    }
}
