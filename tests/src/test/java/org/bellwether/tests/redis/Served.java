package org.bellwether.tests.redis;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import org.bellwether.api.Address;
import org.bellwether.tests.harness.TestCluster;

/// Counts the Redis commands that each node serves, with the nodes' own counters.
final class Served {
    private static final String COUNTER = "total_commands_processed:";

    private final TestCluster cluster;
    private final IntFunction<Address> ends;
    private final Map<Integer, Long> before = new HashMap<>();

    /// Starts to count.
    ///
    /// @param ends the address for Redis clients of each node
    Served(TestCluster cluster, IntFunction<Address> ends) {
        this.cluster = cluster;
        this.ends = ends;
        for (int node : cluster.nodes())
            before.put(node, total(node));
    }

    private long total(int node) {
        try (var client = ApplicationUser.connect(ends.apply(node))) {
            var stats = client.info("stats");
            int at = stats.indexOf(COUNTER) + COUNTER.length();
            return Long.parseLong(stats.substring(at, stats.indexOf('\r', at)));
        }
    }

    private long since(int node) {
        return total(node) - Objects.requireNonNull(before.get(node));
    }

    /// Checks that this many reads went to the replicas, and almost no command to the leader. Client libraries sometimes ask
    /// it for the topology.
    void expectByReplicas(int leader, int reads) {
        long byReplicas = 0;
        for (int node : cluster.others(leader))
            byReplicas += since(node);
        long byLeader = since(leader);
        assertTrue(byReplicas >= reads && byLeader < reads / 2,
                "of " + reads + " reads, the replicas served " + byReplicas + ", the leader "
                        + byLeader);
    }
}
