package org.bellwether.bench.run;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Measures how long clients wait that all connect at once to a server that has just started.
final class ConnectBench {
    private static final int CLIENTS = 3_500;

    private ConnectBench() {}

    static void measure(RunOptions options, Launcher launcher, ResultPage page) throws IOException {
        var table = new ResultTable("server", "median, ms", "longest, ms", "clients above 1 s",
                "failed");
        var peers = new Peers(launcher);
        // This warms up the clients' own code.
        connectAll(peers.deployedRedis("warm-up", "redis-server", "always"), 0);
        var nodes = new BellNodes(launcher, options.home(), BellNodes.DEPLOYED_MEMORY_LIMIT);
        table.add(afterRestart(nodes, nodes.startDeployedWithoutTls("Bellwether without TLS")));
        table.add(connectAll(
                peers.deployedRedisWithoutTls("Redis without TLS", "redis-server", "always"), 0));
        table.add(afterRestart(nodes, nodes.secure("Bellwether")));
        table.add(connectAll(peers.deployedRedis("Redis", "redis-server", "always"), 0));
        page.put("connecting", ResultTable.whole(CLIENTS));
        page.put("connect", table);
    }

    private static List<String> afterRestart(BellNodes nodes, ServerGroup servers)
            throws IOException {
        nodes.restart(1);
        return connectAll(servers, 1);
    }

    /// Returns a row of the table.
    private static List<String> connectAll(ServerGroup servers, int server) throws IOException {
        try (var clients = new LoadClients(servers)) {
            var waits = new ArrayList<CompletableFuture<Double>>();
            long began = System.nanoTime();
            for (int i = 0; i < CLIENTS; i++) {
                waits.add(clients.connect(server).thenApply(_ -> (System.nanoTime() - began) / 1e6)
                        .exceptionally(_ -> Double.NaN));
            }
            var millis = clients.await(waits, Duration.ZERO).stream().filter(Double::isFinite)
                    .toList();
            var spread = Spread.of(millis.stream().mapToDouble(each -> each));
            return List.of(servers.name(), ResultTable.whole(spread.median()),
                    ResultTable.whole(spread.most()),
                    ResultTable.whole((double) millis.stream().filter(it -> it > 1_000).count()),
                    ResultTable.whole(CLIENTS - millis.size()));
        }
    }
}
