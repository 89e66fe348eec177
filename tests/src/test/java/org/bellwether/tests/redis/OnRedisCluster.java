package org.bellwether.tests.redis;

import java.nio.file.Path;
import org.bellwether.server.config.StartException;
import org.bellwether.tests.harness.TestCluster;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// The tests of a subclass share three secure nodes with `--drop-in` and the [ApplicationUser].
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class OnRedisCluster {
    TestCluster cluster;
    Administrator admin;

    @BeforeAll
    void start(@TempDir Path dir) throws Exception {
        cluster = newCluster(dir);
        cluster.awaitLeader(cluster.nodes());
        admin = new Administrator(cluster, dir);
        admin.addApplicationUser();
    }

    TestCluster newCluster(Path dir) throws StartException {
        return TestCluster.steadyDropIn(dir, "--resp-plain");
    }

    @AfterAll
    void stop() {
        cluster.close();
    }
}
