package org.bellwether.tests.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import org.bellwether.disk.OnDisk;
import org.bellwether.server.config.StartException;
import org.bellwether.tests.harness.TestCluster;
import org.bellwether.tests.history.Traffic;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Kills, suspends and stops real node processes while clients use them. All tests share one cluster.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("integration")
class ProcessFaultsTest {
    private static final long SEED = 20_261_123;
    private static final int SOME = 30;

    private TestCluster cluster;

    @BeforeAll
    void start(@TempDir(factory = OnDisk.class) Path dir) throws StartException {
        cluster = TestCluster.withRedis(dir);
    }

    /// A failed test may leave nodes stopped or suspended.
    @BeforeEach
    void runAllNodes() {
        cluster.startAll();
        for (int node : cluster.nodes())
            cluster.signal(node, "CONT");
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    /// Redis clients use all kinds of writes, and Lua scripts. The leader is killed and restarts, and the next leader is
    /// suspended for a while.
    @Test
    @Tag("long")
    void redisClientsSeeOneLinearizableHistory() throws Exception {
        try (var traffic = Traffic.overRedis(cluster, SEED + 10);
                var movers = new Movers(cluster, SEED + 11)) {
            int leader = cluster.awaitLeader(cluster.nodes());
            traffic.awaitAcknowledged(SOME, cluster.nodes());
            cluster.kill(leader);
            int next = cluster.awaitLeader(cluster.others(leader));
            traffic.awaitAcknowledged(SOME, cluster.others(leader));
            cluster.start(leader);
            traffic.awaitAcknowledged(SOME, cluster.nodes());
            cluster.signal(next, "STOP");
            cluster.awaitLeader(cluster.others(next));
            traffic.awaitAcknowledged(SOME, cluster.others(next));
            cluster.signal(next, "CONT");
            traffic.awaitAcknowledged(SOME, cluster.nodes());
            traffic.expectOneStory();
            movers.expectNothingLost();
            cluster.awaitLevel();
        }
    }

    /// The suspended leader has requests in its sockets. When it resumes, it still believes that it leads, but must not
    /// answer them from its old state.
    @Test
    @Tag("long")
    void resumedLeaderServesNoStaleReads() throws Exception {
        try (var traffic = new Traffic(cluster, SEED + 1)) {
            int leader = cluster.awaitLeader(cluster.nodes());
            traffic.awaitAcknowledged(SOME, cluster.nodes());
            assertEquals(201, cluster.call(leader, "PUT", "/v1/kv/it", "old".getBytes(UTF_8))
                    .statusCode());

            cluster.signal(leader, "STOP");
            int next = cluster.awaitLeader(cluster.others(leader));
            traffic.awaitAcknowledged(SOME, cluster.others(leader));
            assertEquals(200, cluster.call(next, "PUT", "/v1/kv/it", "new".getBytes(UTF_8))
                    .statusCode());
            var reads = new ArrayList<CompletableFuture<String>>();
            for (int i = 0; i < 20; i++) {
                reads.add(cluster.ask(leader, "/v1/kv/it")
                        .handle((answer, failure) -> failure != null
                                ? "no answer"
                                : answer.statusCode() == 200
                                        ? new String(answer.body(), UTF_8)
                                        : "HTTP " + answer.statusCode()));
            }
            cluster.signal(leader, "CONT");
            for (var read : reads) {
                assertNotEquals("old", read.get());
            }

            traffic.awaitAcknowledged(SOME, cluster.nodes());
            assertEquals("new", new String(
                    cluster.call(leader, "GET", "/v1/kv/it", new byte[0]).body(), UTF_8));
            traffic.expectOneStory();
            cluster.awaitLevel();
        }
    }

    @Test
    void acknowledgedWritesSurviveWhenAllNodesAreKilled() throws Exception {
        try (var traffic = new Traffic(cluster, SEED + 2)) {
            for (int round = 0; round < 2; round++) {
                cluster.awaitLeader(cluster.nodes());
                traffic.awaitAcknowledged(SOME, cluster.nodes());
                cluster.killAll();
                cluster.startAll();
            }
            traffic.awaitAcknowledged(SOME, cluster.nodes());
            traffic.expectOneStory();
            cluster.awaitLevel();
        }
    }

    /// After SIGTERM, the leader transfers leadership first, so that no election timeout passes without a leader.
    @Test
    void stoppingLeaderTransfersLeadership() throws Exception {
        try (var traffic = new Traffic(cluster, SEED + 3)) {
            int leader = cluster.awaitLeader(cluster.nodes());
            long term = cluster.status(leader).term();
            traffic.awaitAcknowledged(SOME, cluster.nodes());
            cluster.signal(leader, "TERM");
            int next = cluster.awaitLeader(cluster.others(leader));
            assertTrue(cluster.status(next).term() > term);
            traffic.awaitAcknowledged(SOME, cluster.others(leader));
            traffic.expectOneStoryThrough(cluster.others(leader));
            cluster.awaitExit(leader);
        }
    }
}
