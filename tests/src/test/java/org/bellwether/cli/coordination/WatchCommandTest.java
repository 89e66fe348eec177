package org.bellwether.cli.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.bellwether.cli.Typed;
import org.bellwether.daemon.terminal.Exit;
import org.bellwether.server.LocalServers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `bell watch` beside the keys with which `bell elect` queues.
@Tag("integration")
@Timeout(120)
class WatchCommandTest {
    @Test
    void watchOfAnElectionLeavesOutOnlyItsQueue(@TempDir Path dir) throws Exception {
        try (var servers = new LocalServers(dir)) {
            servers.startCluster(1);
            var node = "--node=" + servers.http(1);
            Typed.run(Exit.OK, "put", "boss/ab", "ordinary", node);
            var first = Typed.run(Exit.OK, "watch", "boss", "--initial", "--count=1", node);
            var from = "--from=" + (Long.parseLong(first.substring(0, first.indexOf('\t'))) + 1);
            Typed.run(Exit.OK, "elect", "boss", "ann", node, "--", "true");
            Typed.run(Exit.OK, "delete", "boss/ab", node);

            assertEquals("put\tboss\tann\ndelete\tboss\ndelete\tboss/ab",
                    Typed.run(Exit.OK, "watch", "boss", from, "--count=3", node)
                            .replaceAll("(?m)^\\d+\t", ""));
            var queue = Typed.run(Exit.OK, "watch", "boss/", from, "--count=1", node);
            assertTrue(queue.matches("\\d+\tput\tboss/-?\\p{XDigit}+\tann"), queue);
        }
    }
}
