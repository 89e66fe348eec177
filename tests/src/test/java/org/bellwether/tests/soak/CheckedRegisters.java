package org.bellwether.tests.soak;

import java.time.Duration;
import java.util.List;
import org.bellwether.tests.history.Traffic;

/// Reads and writes over HTTP, in rounds whose histories go through the linearizability checker.
record CheckedRegisters(SoakRun run, SharedCluster cluster) implements SoakApplication {
    private static final int CLIENTS = 3;
    private static final Duration PACE = Duration.ofMillis(400);
    private static final Duration ROUND = Duration.ofSeconds(30);

    @Override
    public void start() {
        run.repeat("registers", Duration.ZERO, random -> {
            try (var traffic = new Traffic(cluster.nodes, random.nextLong(), CLIENTS, PACE)) {
                run.pause(ROUND);
                run.awaitPatiently(() -> traffic.awaitAcknowledged(1, List.of(cluster.longLived)));
                traffic.expectOneStoryThrough(List.of(cluster.longLived));
            }
        });
    }
}
