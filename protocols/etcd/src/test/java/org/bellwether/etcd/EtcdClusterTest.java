package org.bellwether.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdClusterTest {
    @Test
    void everyNodeReadsAPut(@TempDir Path dir) throws Exception {
        try (var cluster = new EtcdCluster(dir, 3)) {
            long revision = cluster.gatewayOf(cluster.nodes.replica()).put("color", "green");
            for (var node : cluster.nodes.nodes()) {
                assertEquals(revision,
                        cluster.gatewayOf(node).range(Gateway.ALL).getKvs(0).getModRevision());
            }
        }
    }
}
