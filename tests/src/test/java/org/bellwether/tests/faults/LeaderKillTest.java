package org.bellwether.tests.faults;

import java.nio.file.Path;
import org.bellwether.tests.harness.TestCluster;
import org.bellwether.tests.history.Traffic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A failover of three real processes. This is the only test of `mvn verify` that starts any.
class LeaderKillTest {
    private static final long SEED = 20_261_123;
    private static final int WRITES = 30;

    @Test
    void httpAndRedisClientsLoseNoAcknowledgedWrite(@TempDir Path dir) throws Exception {
        try (var cluster = TestCluster.steadyWithRedis(dir);
                var http = new Traffic(cluster, SEED);
                var redis = Traffic.overRedis(cluster, SEED + 1)) {
            int leader = cluster.awaitLeader(cluster.nodes());
            http.awaitAcknowledged(WRITES, cluster.nodes());
            redis.awaitAcknowledged(WRITES, cluster.nodes());

            cluster.kill(leader);
            http.awaitAcknowledged(WRITES, cluster.others(leader));
            redis.awaitAcknowledged(WRITES, cluster.others(leader));

            cluster.restart(leader);
            http.awaitAcknowledged(WRITES, cluster.nodes());
            http.expectOneStory();
            redis.expectOneStory();
            cluster.expectEqualTables();
        }
    }
}
