package org.bellwether.tests.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Libraries that ask Redis who else is there, with a client on each node.
@Tag("long")
@Timeout(600)
class SpreadClientsTest {
    @Test
    void socketIoAndBullMqSeeAllTheirPeersAfterARestartOfEachNode(@TempDir Path dir)
            throws Exception {
        var command = ApplicationCluster.node("spread.js");
        try (var cluster = ApplicationCluster.ofManual(dir)) {
            var program = cluster.start(command, cluster.nodePorts().toArray(String[]::new));
            program.awaitLine("ready");
            program.type("start");
            program.awaitLine("counted start");
            cluster.restartEach(node -> {
                program.type("restart " + node);
                program.awaitLine("counted restart " + node);
            });
            assertEquals(List.of(), cluster.refusals());
        }
    }
}
