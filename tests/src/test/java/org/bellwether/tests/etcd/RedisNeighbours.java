package org.bellwether.tests.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.IntStream;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.tests.harness.TestCluster;
import org.bellwether.tests.redis.ApplicationCluster;
import redis.clients.jedis.Jedis;

/// The Redis clients that share a cluster with a client of etcd: BullMQ at full speed, and a cache.
final class RedisNeighbours implements AutoCloseable {
    private final TestCluster cluster;
    private final BellProcess bullMq;

    RedisNeighbours(TestCluster cluster) {
        this.cluster = cluster;
        this.bullMq = BellProcess.startAs(
                ApplicationCluster.node("bullmq-load.js"),
                cluster.nodes().stream().map(node -> Integer.toString(cluster.resp(node).port()))
                        .toArray(String[]::new));
    }

    private long reports() {
        return bullMq.lines().stream().filter(line -> line.startsWith("completed ")).count();
    }

    void awaitMoreJobs() {
        long before = reports();
        Await.until(bullMq::text, () -> reports() > before);
    }

    /// Deletes more with one command than a history takes from one entry.
    void fillAndDropCache() {
        var address = cluster.resp(cluster.awaitLeader(cluster.nodes()));
        var pages = IntStream.range(0, 20).mapToObj(i -> "page:" + i).toArray(String[]::new);
        try (var redis = new Jedis(address.host(), address.port(), Await.TIMEOUT_MILLIS)) {
            for (var page : pages)
                redis.set(page, "x".repeat(1_000_000));
            assertEquals(pages.length, redis.unlink(pages));
        }
    }

    @Override
    public void close() {
        System.out.println("BullMQ has completed " + 100 * reports() + " jobs");
        bullMq.close();
    }
}
