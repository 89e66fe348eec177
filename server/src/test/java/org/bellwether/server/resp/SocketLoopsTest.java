package org.bellwether.server.resp;

import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.api.Timeout;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.List;
import org.bellwether.server.loop.EventLoops;

/// Clients whose sockets are on further loops. `-Dbellwether.socketLoops=2` runs all other tests so.
@Timeout(120)
class SocketLoopsTest {
    private static final String VALUE = "v".repeat(100_000);

    @ParameterizedTest
    @EnumSource(EventLoops.Kind.class)
    void longPipelinesAreAnsweredInOrder_alsoIfTheClientReadsLate(EventLoops.Kind kind)
            throws Exception {
        assumeTrue(kind.isAvailable(), "this machine has no " + kind);
        try (var node = FakeNode.withSocketLoops(kind);
                var first = node.connect();
                var second = node.connect()) {
            var clients = List.of(first, second);
            for (int i = 0; i < 100; i++) {
                for (var client : clients) {
                    client.send("SET", "k" + client.port(), i + VALUE);
                    client.send("GET", "k" + client.port());
                }
            }
            for (var client : clients) {
                for (int i = 0; i < 100; i++) {
                    assertEquals("+OK", client.read());
                    assertEquals(i + VALUE, client.read());
                }
            }
            assertEquals("+OK", first.say("QUIT"));
            first.assertEnded();
            FakeNode.await("the end of its connection", () -> !node.isConnected(first.port()));
        }
    }
}
