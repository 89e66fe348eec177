package org.bellwether.bench.run;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Measures BullMQ on deployed nodes whose code is not compiled yet, as a multiple of warm ones.
final class WarmUpBench {
    private static final int JOBS = 10_000;
    private static final int STARTS = 2;
    private static final Duration JOBS_TIME_MAX = Duration.ofMinutes(2);
    private static final Duration WARM_UP = Duration.ofMinutes(1);

    private WarmUpBench() {}

    static void measure(RunOptions options, Launcher launcher, ResultPage page) throws IOException {
        if (!NodeJsScript.canRun()) {
            System.err.println("the warm-up is left out: it needs npm");
            return;
        }
        var loads = new BullMqLoads(launcher, options.home()).both(BullMqLoads.CLIENTS, JOBS);
        var nodes = new BellNodes(launcher, options.home(), BellNodes.DEPLOYED_MEMORY_LIMIT);
        var warm = nodes.startDeployed("warm");
        for (long began = System.nanoTime(); System.nanoTime() - began < WARM_UP.toNanos();)
            rates(warm, loads);
        var started = new ArrayList<Pair>();
        for (int round = 0; round < STARTS; round++) {
            var cold = new BellNodes(launcher, options.home(), BellNodes.DEPLOYED_MEMORY_LIMIT)
                    .startDeployed("cold");
            var rates = rates(cold, loads);
            cold.kill();
            started.add(new Pair(rates, rates(warm, loads)));
        }
        // Each of the two replicas leads for the first time once.
        var promoted = new ArrayList<Pair>();
        for (int node = 1; node <= 2; node++)
            promoted.add(new Pair(rates(nodes.transferTo(node), loads), started.getLast().warm));
        page.put("warmup",
                new ResultTable("the first " + ResultTable.whole(JOBS) + " jobs", "added",
                        "finished")
                        .add("after a start", ratio(started, 0), ratio(started, 1))
                        .add("after a replica has become the leader", ratio(promoted, 0),
                                ratio(promoted, 1)));
    }

    /// The throughput for each load.
    private record Pair(List<Double> cold, List<Double> warm) {}

    private static List<Double> rates(ServerGroup servers, List<Load> loads) throws IOException {
        var rates = new ArrayList<Double>();
        for (var load : loads)
            rates.add(load.generator().run(servers, JOBS_TIME_MAX, JOBS).perSecond());
        return rates;
    }

    private static String ratio(List<Pair> rounds, int load) {
        return ResultTable.hundredths(Spread
                .of(rounds.stream().mapToDouble(it -> it.cold.get(load) / it.warm.get(load))));
    }
}
