package org.bellwether.bench.run;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.bellwether.server.config.StartException;

/// Measures how long writes fail after the leader dies or is suspended.
///
/// Clients write without pause through all of three nodes on loopback. The process of the leader is killed (`kill -9`) or
/// suspended (SIGSTOP). The result is the time until a write that was sent after that is acknowledged. The node is started
/// again, and catches up, before the next round.
final class FailoverBench {
    private static final Duration SETTLE = Duration.ofMillis(1_500);
    private static final int CLIENTS = 50;

    private FailoverBench() {}

    /// How the leader fails.
    private enum Blow {
        KILL, STOP
    }

    static void measure(RunOptions options, Launcher launcher, ResultPage page)
            throws IOException, StartException {
        var table = new ResultTable("the leader is", "times", "least, ms", "median", "most");
        try (var cluster = new BenchCluster(options.home().resolve("cli/target/bell.jar"),
                launcher.newFolder())) {
            for (var blow : Blow.values()) {
                var millis = measure(cluster, blow, 2 * options.rounds() + 1);
                table.add(blow == Blow.KILL ? "killed (`kill -9`)" : "stopped (SIGSTOP)",
                        ResultTable.whole(millis.size()), ResultTable.whole(millis.getFirst()),
                        ResultTable.whole(millis.get(millis.size() / 2)),
                        ResultTable.whole(millis.getLast()));
            }
        }
        page.put("failover", table);
    }

    private static List<Double> measure(BenchCluster cluster, Blow blow, int rounds)
            throws IOException {
        var millis = new ArrayList<Double>();
        for (int round = 1; round <= rounds; round++) {
            cluster.awaitCaughtUp();
            try (var load = new WriteLoad(cluster, CLIENTS)) {
                load.awaitAcknowledged(CLIENTS * 20L);
                LockSupport.parkNanos(SETTLE.toNanos());
                int leader = cluster.leader();
                long start = System.nanoTime();
                if (blow == Blow.KILL) {
                    cluster.kill(leader);
                } else {
                    cluster.signal(leader, "STOP");
                }
                // A write that was sent earlier may already have been acknowledged, so it does not count.
                long first = load.awaitFirstSentAfter(System.nanoTime());
                millis.add((first - start) / 1e6);
                System.err.printf("%s round %d: n%d gone for %.0f ms%n", blow, round, leader,
                        millis.getLast());
                if (blow == Blow.KILL) {
                    cluster.start(leader);
                } else {
                    cluster.signal(leader, "CONT");
                }
            }
        }
        millis.sort(null);
        return millis;
    }
}
