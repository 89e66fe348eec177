package org.bellwether.bench.run;

import java.time.Duration;
import java.util.stream.DoubleStream;

/// Measures how long the clients of the other nodes wait when a deployed leader dies or freezes.
///
/// Followers suspect a silent leader early only if it has been punctual for ten seconds, and only
/// once in ten minutes (see `EarlySuspicion`). A freeze in production usually meets both
/// conditions, and a second one right after it neither, so each has its row. A restart of the
/// nodes between the rounds takes the place of the ten minutes.
final class FailoverBench {
    private static final Duration ESTABLISHED = Duration.ofSeconds(12);
    private static final Duration NEW = Duration.ofSeconds(1);

    private final Launcher launcher;
    private final BellNodes nodes;

    private FailoverBench(Launcher launcher, BellNodes nodes) {
        this.launcher = launcher;
        this.nodes = nodes;
    }

    static void measure(RunOptions options, Launcher launcher, ResultPage page) {
        var nodes = new BellNodes(launcher, options.home(), BellNodes.DEPLOYED_MEMORY_LIMIT);
        nodes.startDeployed("Bellwether");
        page.put("failover", new FailoverBench(launcher, nodes).table(options.rounds()));
    }

    private ResultTable table(int rounds) {
        var frozen = DoubleStream.builder();
        var frozenAgain = DoubleStream.builder();
        var killed = DoubleStream.builder();
        for (int round = 0; round < rounds; round++) {
            if (round > 0) nodes.restartAll(BellNodes.DEPLOYED_MEMORY_LIMIT);
            frozen.add(freeze(ESTABLISHED));
            frozenAgain.add(freeze(NEW));
            killed.add(outageMillis(nodes.transferTo(0), "-KILL", NEW));
        }
        return new ResultTable("the leader is", "ms")
                .add("killed (`kill -9`)", ResultTable.whole(Spread.of(killed.build())))
                .add("frozen (SIGSTOP)", ResultTable.whole(Spread.of(frozen.build())))
                .add("frozen again", ResultTable.whole(Spread.of(frozenAgain.build())));
    }

    private double freeze(Duration leadership) {
        var servers = nodes.transferTo(0);
        double millis = outageMillis(servers, "-STOP", leadership);
        signalLeader(servers, "-CONT");
        // After a linearizable read, the node knows that it has lost the leadership.
        Polling.await("the old leader", Duration.ofMinutes(1), () -> RedisLine
                .answers(servers.port(), servers.login(), "EXISTS", "absent").equals(":0"));
        return millis;
    }

    private double outageMillis(ServerGroup servers, String signal, Duration leadership) {
        try (var load = new WriteLoad(servers)) {
            load.awaitNewWrites();
            Polling.pause(leadership);
            long began = System.nanoTime();
            signalLeader(servers, signal);
            load.awaitNewWrites();
            double millis = (System.nanoTime() - began) / 1e6;
            System.err.printf("kill %s after %d s: %.0f ms%n", signal, leadership.toSeconds(),
                    millis);
            return millis;
        }
    }

    private void signalLeader(ServerGroup servers, String signal) {
        launcher.run("kill", signal, servers.processes().getFirst().pid());
    }
}
