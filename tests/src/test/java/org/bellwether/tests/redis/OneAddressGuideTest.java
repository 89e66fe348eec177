package org.bellwether.tests.redis;

import static org.bellwether.tests.redis.ApplicationCluster.PYTHON;
import static org.bellwether.tests.redis.ApplicationCluster.succeeds;
import static org.bellwether.tests.redis.GuideCluster.NODES;
import static org.bellwether.tests.redis.GuideCluster.ONE_ADDRESS;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BellProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs the blocks of `docs/one-address.md`.
@Tag("long")
@Timeout(600)
class OneAddressGuideTest {
    /// Follows a block that makes `client`. Answers each line with a number or an error.
    private static final String COUNT = """
            import sys
            for line in sys.stdin:
                try:
                    print(client.incr("app:count"), flush=True)
                except Exception as error:
                    print(repr(error), flush=True)
            """;

    private final List<BellProcess> clients = new ArrayList<>();
    private long count;

    @Test
    void eachClientContinuesAfterTheLossOfEachNode(@TempDir Path dir) throws Exception {
        assumeTrue(succeeds(PYTHON, "-c", "import redis"), "python3-redis is not installed");
        try (var cluster = new GuideCluster(dir)) {
            cluster.create();
            cluster.follow(ONE_ADDRESS);
            cluster.startHaProxy();
            for (var way : List.of("Sentinel(", "bellwether.example.org", "localhost:6379")) {
                clients.add(cluster.start("app", List.of(PYTHON), "-c",
                        cluster.block(ONE_ADDRESS, "python", way) + COUNT));
            }
            expectAllToCount();
            for (int node : NODES) {
                cluster.makeLeader(node);
                expectAllToCount();
                cluster.kill(node);
                expectAllToCount();
                cluster.restart(node);
            }
            for (int node : NODES) {
                cluster.makeLeader(node);
                expectAllToCount();
                cluster.unplug(node);
                expectAllToCount();
                cluster.plugIn(node);
            }
        }
    }

    private void expectAllToCount() {
        for (var client : clients) {
            Await.until(client::text, () -> ask(client).matches("\\d+"));
            long next = Long.parseLong(client.lines().getLast());
            assertTrue(next > count, "an acknowledged write is lost: " + next + " after " + count);
            count = next;
        }
    }

    private static String ask(BellProcess client) {
        int answers = client.lines().size();
        client.type("");
        Await.until(client::text, () -> client.lines().size() > answers);
        return client.lines().getLast();
    }
}
