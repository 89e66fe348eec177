package org.bellwether.tests.serve;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.bellwether.api.Address;
import org.bellwether.cli.client.NodeClient;
import org.bellwether.cli.client.NodeClient.Call;
import org.bellwether.cli.client.ServerProblem;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.transport.Ports;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node that is told to stop serves on for a while, so that load balancers lose no request.
@Tag("long")
class DrainTest {
    private final int port = Ports.row(2);

    @Test
    void stoppingNodeServesUntilTheDrainEnds(@TempDir Path dir) {
        var client = new NodeClient(List.of(new Address("127.0.0.1", port)),
                Duration.ofSeconds(5));
        try (var node = BellProcess.start("serve", "--new", "--dir", dir.toString(), "--http",
                "127.0.0.1:" + port, "--peer", "127.0.0.1:" + (port + 1), "--drain", "50s")) {
            node.awaitLine("serving");
            Await.until("the node to be ready",
                    () -> client.ask(Call.get("/readyz")).status() == 200);
            node.signal("TERM");
            Await.until("the node to report its stop",
                    () -> client.ask(Call.get("/readyz")).status() == 503);
            assertEquals(404, client.ask(Call.get("/v1/kv/none")).status());
            assertEquals("the node is stopping",
                    ServerProblem.of(client.ask(Call.get("/readyz"))));
            long signalled = System.nanoTime();
            node.signal("TERM");
            assertEquals(143, node.awaitExit(), node::text);
            assertTrue(System.nanoTime() - signalled < Duration.ofSeconds(40).toNanos(),
                    "the second signal ends the drain");
        }
    }
}
