package org.bellwether.resp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.bellwether.frontend.loop.EventLoops;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Clients whose sockets are on further loops. `-Dbellwether.socketLoops=2` runs all other tests so.
@Timeout(120)
class SocketLoopsTest {
    private static final String VALUE = "v".repeat(100_000);

    @ParameterizedTest
    @EnumSource(EventLoops.Kind.class)
    void longPipelinesAreAnsweredInOrder_alsoIfTheClientReadsLate(EventLoops.Kind kind)
            throws Exception {
        assumeTrue(kind.isAvailable(), "this machine has no " + kind);
        try (var node = RealNode.with().loops(kind).socketLoops(2).start();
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
            Await.eagerly("the end of its connection", () -> !node.isConnected(first.port()));
        }
    }

    /// As `nc -N` does.
    @ParameterizedTest
    @EnumSource(EventLoops.Kind.class)
    void clientThatClosesItsSendingSideGetsAllReplies(EventLoops.Kind kind) throws Exception {
        assumeTrue(kind.isAvailable(), "this machine has no " + kind);
        int commands = 3_000;
        try (var node = RealNode.with().loops(kind).socketLoops(2).start();
                var socket = new Socket(node.address.host(), node.address.port())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write("SET key value\r\n".repeat(commands).getBytes(UTF_8));
            socket.shutdownOutput();
            var replies = new String(socket.getInputStream().readAllBytes(), UTF_8);
            assertEquals(commands, replies.lines().filter("+OK"::equals).count());
        }
    }

    @Test
    void getIsAnsweredByTheSocketsLoop_unlessItNeedsMoreThanAValue(@TempDir Path dir)
            throws Exception {
        try (var node = RealNode.with().logIn(dir).socketLoops(2).start();
                var client = node.connect()) {
            for (var request : List.of("HSET hash f v", "SET large " + "v".repeat(40_000),
                    "APPEND large " + "v".repeat(40_000), "SELECT 3", "SET k v"))
                client.say(request);
            assertEquals("v", client.say("GET k"));
            assertEquals("null", client.say("GET absent"));
            Await.eagerly("both replies", () -> node.batchedBytes() == 12);
            assertTrue(client.say("INFO commandstats").toString().contains("get:calls=2,"));

            client.say("SELECT 0");
            assertTrue(client.say("GET hash").toString().startsWith("-WRONGTYPE"));
            assertEquals("v".repeat(80_000), client.say("GET large"));
            assertEquals("+OK", client.say("MULTI"));
            assertEquals("+QUEUED", client.say("GET k"));
            assertEquals(12, node.batchedBytes());
        }
    }

    /// The requests are sent in random parts, so batches, requests that are parsed ahead and
    /// requests that arrive in halves follow each other.
    @Test
    void eachReadSeesTheWriteBeforeIt_howeverTheBytesArrive(@TempDir Path dir) throws Exception {
        long seed = Long.getLong("bellwether.seed", 1);
        var random = new SplittableRandom(seed);
        try (var node = RealNode.with().logIn(dir).socketLoops(2).start();
                var socket = new Socket(node.address.host(), node.address.port())) {
            socket.setTcpNoDelay(true);
            long counter = 0;
            for (int round = 0; round < 300; round++) {
                var replies = new StringBuilder();
                for (int i = random.nextInt(1, 8); i > 0; i--) {
                    boolean writes = counter == 0 || random.nextInt(6) == 0;
                    var request = (writes ? "*2\r\n$4\r\nINCR" : "*2\r\n$3\r\nGET")
                            + "\r\n$1\r\nk\r\n";
                    int cut = random.nextInt(5) == 0 ? random.nextInt(request.length()) : 0;
                    socket.getOutputStream().write(request.substring(0, cut).getBytes(UTF_8));
                    socket.getOutputStream().write(request.substring(cut).getBytes(UTF_8));
                    var digits = Long.toString(writes ? ++counter : counter);
                    replies.append(writes ? ":" : "$" + digits.length() + "\r\n").append(digits)
                            .append("\r\n");
                }
                if (round == 299) socket.shutdownOutput();
                assertEquals(replies.toString(),
                        new String(socket.getInputStream().readNBytes(replies.length()), UTF_8),
                        "seed " + seed);
            }
            assertEquals(-1, socket.getInputStream().read());
        }
    }
}
