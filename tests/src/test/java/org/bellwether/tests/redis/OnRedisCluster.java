package org.bellwether.tests.redis;

import java.nio.file.Path;
import org.bellwether.server.config.StartException;
import org.bellwether.tests.harness.TestCluster;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// The tests of a subclass share three nodes that listen for Redis clients.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class OnRedisCluster {
    TestCluster cluster;

    @BeforeAll
    void start(@TempDir Path dir) throws StartException {
        cluster = newCluster(dir);
        cluster.awaitLeader(cluster.nodes());
        cluster.nodes().forEach(cluster::awaitReady);
    }

    TestCluster newCluster(Path dir) throws StartException {
        return TestCluster.steadyWithRedis(dir);
    }

    @AfterAll
    void stop() {
        cluster.close();
    }
}
