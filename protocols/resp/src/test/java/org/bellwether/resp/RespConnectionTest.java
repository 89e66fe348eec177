package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.bellwether.api.Bytes;
import org.bellwether.api.Consistency;
import org.bellwether.api.Limits;
import org.bellwether.api.Read;
import org.bellwether.frontend.loop.EventLoops.Kind;
import org.bellwether.frontend.security.PortPassword;
import org.bellwether.resp.config.RespBounds;
import org.bellwether.resp.config.RespConfig;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests the limits and the end of a connection over real sockets.
@Timeout(120)
@Tag("integration")
class RespConnectionTest {
    private static RespBounds bounds(int connections, int pipeline, int unsent, Duration silence) {
        var usual = RealNode.BOUNDS;
        return new RespBounds(connections, pipeline, usual.pipelineBytes(), usual.startedBytes(),
                usual.readsMax(), unsent, usual.heldBytesMax(), usual.trackedBytesMax(), silence,
                usual.linger(),
                usual.authTimeout(), usual.timeout());
    }

    @Test
    void requestCanArriveByteByByte() throws Exception {
        try (var node = new RealNode(); var client = node.connect()) {
            var both = RespClient.request("SET", "k", "value") + RespClient.request("GET", "k");
            for (int i = 0; i < both.length(); i++)
                client.raw(both.substring(i, i + 1));
            assertEquals("+OK", client.read());
            assertEquals("value", client.read());
        }
    }

    /// Uses more clients than one turn answers together.
    @Test
    void allClientsReadInOneTurnAreAnswered() throws Exception {
        try (var node = new RealNode()) {
            var clients = new ArrayList<RespClient>();
            for (int i = 0; i < 30; i++)
                clients.add(node.connect());
            for (int round = 0; round < 20; round++) {
                int now = round;
                // Blocks the event loop until all requests are sent.
                node.store(_ -> {
                    for (int i = 0; i < clients.size(); i++)
                        clients.get(i).line("SET k" + i + " " + now).line("GET k" + i);
                    return true;
                });
                for (var client : clients) {
                    assertEquals("+OK", client.read());
                    assertEquals("" + now, client.read());
                }
            }
            for (var client : clients)
                client.close();
        }
    }

    // Limits.

    @Test
    void longPipelineIsReadWhileItIsAnswered() throws Exception {
        try (var node = new RealNode(RespConfig.DEFAULT,
                bounds(10, 16, 1 << 20, Duration.ofSeconds(60)));
                var client = node.connect()) {
            node.hold();
            var writer = Thread.ofPlatform().start(() -> {
                try {
                    client.raw(RespClient.request("SET", "k", "v".repeat(100_000)).repeat(200));
                } catch (IOException broken) {
                    throw new AssertionError(broken);
                }
            });
            Await.eagerly("some", () -> node.held() >= 1);
            node.store(it -> {
                assertTrue(it.heldCount() < 100, "given to the store: " + it.heldCount());
                return true;
            });
            node.letGo();
            for (int i = 0; i < 200; i++)
                assertEquals("+OK", client.read());
            writer.join();
        }
    }

    @Test
    void requestsPauseWhileTheClientDoesNotReadReplies() throws Exception {
        try (var node = new RealNode(RespConfig.DEFAULT,
                bounds(10, 1024, 256 * 1024, Duration.ofSeconds(60)));
                var client = node.connect()) {
            var value = "v".repeat(100_000);
            client.send("SET", "k", value).read();
            client.raw(RespClient.request("GET", "k").repeat(1_000));
            node.store(it -> {
                assertTrue(it.asked.size() < 900, "asked: " + it.asked.size());
                return true;
            });
            for (int i = 0; i < 1_000; i++)
                assertEquals(value, client.read());
        }
    }

    /// A write completes at once or later, depending on the kind of event loop.
    @ParameterizedTest
    @EnumSource
    void unauthenticatedPipelineIsAnsweredCompletely(Kind kind) throws Exception {
        assumeTrue(kind.isAvailable());
        var config = new RespConfig(Consistency.LINEARIZABLE,
                new PortPassword(List.of(Bytes.utf8("secret"))), false);
        try (var node = RealNode.with().config(config).loops(kind).start();
                var client = node.connect()) {
            client.raw(RespClient.request("GET", "k").repeat(900)
                    + RespClient.request("AUTH", "secret"));
            for (int i = 0; i < 900; i++)
                assertEquals("-NOAUTH Authentication required.", client.read());
            assertEquals("+OK", client.read());
        }
    }

    @Test
    void clientThatNeverReadsRepliesIsDisconnected() throws Exception {
        try (var node = new RealNode(RespConfig.DEFAULT,
                bounds(10, 1024, 256 * 1024, Duration.ofMillis(100)));
                var client = node.connect();
                var other = node.connect()) {
            client.send("SET", "k", "v".repeat(1_000_000)).read();
            client.raw(RespClient.request("GET", "k").repeat(1_000));
            Await.eagerly("the connection to be closed", () -> {
                try {
                    return ((String) other.say("CLIENT LIST")).split("\n", -1).length == 2;
                } catch (IOException broken) {
                    throw new AssertionError(broken);
                }
            });
        }
    }

    @Test
    void partialRequestTimesOut() throws Exception {
        try (var node = new RealNode(RespConfig.DEFAULT,
                bounds(10, 1024, 256 * 1024, Duration.ofMillis(100)));
                var client = node.connect()) {
            client.raw("*2\r\n$3\r\nGET\r\n$1000\r\nab").assertEnded();
        }
    }

    @Test
    void idleConnectionsStayOpenWithoutATimeout() throws Exception {
        try (var node = new RealNode(); var client = node.connect()) {
            assertEquals(List.of("timeout", "0"), client.say("CONFIG GET timeout"));
            assertEquals("+OK", client.say("CONFIG SET timeout 1"));
            assertEquals(List.of("timeout", "1"), client.say("CONFIG GET Time*"));
            client.assertEnded();
        }
    }

    @Test
    void connectionAboveTheLimitGetsAnError() throws Exception {
        try (var node = new RealNode(RespConfig.DEFAULT,
                bounds(1, 1024, 1 << 20, Duration.ofSeconds(60)));
                var first = node.connect()) {
            assertEquals("+PONG", first.say("PING"));
            try (var second = node.connect()) {
                assertEquals("-ERR max number of clients reached", second.read());
                second.assertEnded();
            }
            assertEquals("+PONG", first.say("PING"));
        }
    }

    // Authentication.

    /// As after a failover. A client that finds the queue full tries again after a second.
    @Test
    void manyClientsConnectWhileTheNodeIsBusy() throws Exception {
        int count = Math.min(NetUtil.SOMAXCONN, 1_500);
        var clients = new ArrayList<RespClient>();
        try (var node = new RealNode()) {
            var connected = new CountDownLatch(1);
            var busy = CompletableFuture.runAsync(() -> {
                try {
                    node.store(_ -> connected.await(RealNode.HANG.toSeconds(), TimeUnit.SECONDS));
                } catch (Exception broken) {
                    throw new AssertionError(broken);
                }
            });
            for (int i = 0; i < count; i++)
                clients.add(node.connect());
            assertFalse(busy.isDone(), "clients connected only after the node had time for them");
            connected.countDown();
            busy.join();
            assertEquals("+PONG", clients.getLast().say("PING"));
        } finally {
            for (var client : clients)
                client.close();
        }
    }

    @Test
    void unauthenticatedClientsAreLimited() throws Exception {
        var config = new RespConfig(Consistency.LINEARIZABLE,
                new PortPassword(List.of(Bytes.utf8("secret"))), false);
        try (var node = new RealNode(config, RealNode.BOUNDS); var client = node.connect()) {
            assertEquals("-NOAUTH Authentication required.", client.say("GET a"));
            assertEquals("-EXECABORT Transaction discarded because of: NOAUTH Authentication"
                    + " required.", client.say("EXEC"));
            assertEquals("-ERR unknown command 'foo', with args beginning with: ",
                    client.say("foo"));
            assertTrue(((String) client.say("HELLO 3")).startsWith("-NOAUTH HELLO must"));
            var wrong = "-WRONGPASS invalid username-password pair or user is disabled.";
            assertEquals(wrong, client.say("AUTH guess"));
            assertEquals(wrong, client.say("AUTH somebody secret"));
            assertEquals(wrong, client.say("HELLO 3 AUTH default guess"));
            var large = "v".repeat(20_000);
            client.raw(RespClient.request("AUTH", "secret") + RespClient.request("SET", "k", large)
                    + RespClient.request("GET", "k"));
            assertEquals("+OK", client.read());
            assertEquals("+OK", client.read());
            assertEquals(large, client.read());
            assertEquals("+RESET", client.say("RESET"));
            client.send("SET", "k", large);
            assertEquals("-ERR Protocol error: unauthenticated bulk length", client.read());
            client.assertEnded();
        }
    }

    @Test
    void withoutAPasswordOnlyTheDefaultUserExists() throws Exception {
        try (var node = new RealNode(); var client = node.connect()) {
            assertTrue(((String) client.say("AUTH x")).startsWith("-ERR AUTH <password> called"));
            assertEquals("+OK", client.say("AUTH default x"));
            assertTrue(((String) client.say("AUTH you x")).startsWith("-WRONGPASS"));
            assertEquals("-ERR syntax error", client.say("AUTH a b c"));
        }
    }

    // The end.

    @Test
    void protocolErrorFollowsEarlierReplies_andClosesTheConnection() throws Exception {
        try (var node = new RealNode(); var client = node.connect()) {
            node.hold();
            client.line("SET a 1").raw("*1\r\n!\r\n" + "x".repeat(1 << 20));
            node.awaitHeld(1);
            node.letGo();
            assertEquals("+OK", client.read());
            assertEquals("-ERR Protocol error: expected '$', got '!'", client.read());
            client.assertEnded();
        }
    }

    /// Many clients read the error only after they have sent everything.
    @Test
    void clientThatStillSendsGetsTheProtocolError() throws Exception {
        var usual = RealNode.BOUNDS;
        var bounds = new RespBounds(usual.connectionsMax(), usual.pipelineMax(),
                usual.pipelineBytes(), usual.startedBytes(), usual.readsMax(),
                usual.unsentBytesMax(), usual.heldBytesMax(), usual.trackedBytesMax(),
                usual.silence(), Duration.ofMillis(500), usual.authTimeout(), usual.timeout());
        try (var node = new RealNode(RespConfig.DEFAULT, bounds); var client = node.connect()) {
            client.raw("*1\r\n!\r\n");
            long start = System.nanoTime();
            while (System.nanoTime() - start < Duration.ofSeconds(3).toNanos())
                client.raw("x".repeat(10_000));
            assertEquals("-ERR Protocol error: expected '$', got '!'", client.read());
            client.assertEnded();
        }
    }

    /// Such a request is read to its end, so that the client can go on.
    @Test
    void requestAboveALimitIsRefusedByName() throws Exception {
        try (var node = RealNode.with().lowestWriteLimit().start(); var client = node.connect()) {
            for (int mebibytes : new int[]{3, 24}) {
                int length = mebibytes << 20;
                assertEquals("-ERR key of " + length + " bytes is over the limit of 8192",
                        client.send("GET", "k".repeat(length)).read());
                assertEquals("-ERR argument of " + length + " bytes is over the limit of 2097152",
                        client.send("CONFIG", "GET", "v".repeat(length)).read());
            }
            for (var command : List.of("SET", "APPEND")) {
                assertEquals("-ERR value of 33554433 bytes is over the limit of 33554432",
                        client.send(command, "k", "v".repeat(Limits.STRING_BYTES_MAX + 1)).read());
            }
            var many = new String[101];
            Arrays.fill(many, "v".repeat(900_000));
            for (int i = 1; i < many.length; i += 2)
                many[i] = "k" + i;
            many[0] = "MSET";
            assertEquals("-ERR command of 45000145 bytes is over the limit of 41943040",
                    client.send(many).read());
            var reply = client.raw("*600001\r\n$4\r\nMSET\r\n" + "$1\r\nk\r\n".repeat(600_000))
                    .read();
            assertEquals("-ERR command of 600000 arguments is over the limit of 537894", reply);
            assertEquals(0L, client.say("DBSIZE"));
        }
    }

    @Test
    void requestAboveALimitMakesItsTransactionFail() throws Exception {
        var failed = "-EXECABORT Transaction discarded because of previous errors.";
        var long3 = "v".repeat(3 << 20);
        try (var node = new RealNode(); var client = node.connect()) {
            client.line("MULTI").line("SET a 1").send("SET", long3, "1").line("EXEC");
            assertEquals("+OK", client.read());
            assertEquals("+QUEUED", client.read());
            assertTrue(((String) client.read()).startsWith("-ERR key of 3145728 bytes"));
            assertEquals(failed, client.read());
            client.send("WATCH", long3).line("MULTI").line("SET a 1").line("EXEC");
            assertTrue(((String) client.read()).startsWith("-ERR key of 3145728 bytes"));
            assertEquals("+OK", client.read());
            assertEquals("+QUEUED", client.read());
            assertEquals(failed, client.read());
            assertEquals("null", client.say("GET a"));
        }
    }

    /// With `io_uring`, a write that has not begun is lost if the connection closes.
    @ParameterizedTest
    @EnumSource
    void nodeThatStopsSendsAllReplies(Kind kind) throws Exception {
        assumeTrue(kind.isAvailable());
        try (var node = RealNode.with().loops(kind).socketLoops(0).start();
                var client = node.connect()) {
            var value = "v".repeat(1 << 20);
            client.send("SET", "k", value).read();
            client.raw(RespClient.request("GET", "k").repeat(6));
            Await.eagerly("the first replies", () -> node.unsentBytes(client.port()) > 1 << 20);
            node.hold();
            client.raw(RespClient.request("GET", "k").repeat(6));
            node.awaitHeld(6);
            // The real store answers in later turns of the loop.
            var found = node.read(new Read.Get(Bytes.utf8("k")));
            node.store(it -> it.outcome = found);
            node.letGoAndStop();
            for (int i = 0; i < 12; i++)
                assertEquals(value, client.read(), "reply " + i);
            client.assertEnded();
        }
    }

    @Test
    void httpClientIsDisconnected() throws Exception {
        for (var first : List.of("POST / HTTP/1.1\r\n", "Host: x\r\n")) {
            try (var node = new RealNode(); var client = node.connect()) {
                client.raw(first + "SET a 1\r\n").assertEnded();
                assertEquals(List.of(), node.asked());
            }
        }
    }

    @Test
    void quitIsTheLastReply() throws Exception {
        try (var node = new RealNode(); var client = node.connect()) {
            node.hold();
            client.line("SET a 1").line("QUIT").line("SET b 1");
            node.awaitHeld(1);
            node.letGo();
            assertEquals("+OK", client.read());
            assertEquals("+OK", client.read());
            client.assertEnded();
            assertEquals(List.of("Put"), node.asked());
        }
    }

    @Test
    void halfClosedClientGetsItsReplies() throws Exception {
        try (var node = new RealNode(); var client = node.connect()) {
            node.hold();
            client.raw("SET a 1\r\nGET a\r\n").endOutput();
            node.awaitHeld(1);
            node.letGo();
            assertEquals("+OK", client.read());
            assertEquals("1", client.read());
            client.assertEnded();
        }
    }

    @Test
    void disconnectedClientDoesNotAffectOthers() throws Exception {
        try (var node = new RealNode(); var other = node.connect()) {
            node.hold();
            try (var client = node.connect()) {
                client.line("SET a 1").line("GET a").line("WAIT 9 0");
                node.awaitHeld(1);
            }
            node.letGo();
            Await.eagerly("the end to be noticed", () -> {
                try {
                    return ((String) other.say("CLIENT LIST")).split("\n", -1).length == 2;
                } catch (IOException broken) {
                    throw new AssertionError(broken);
                }
            });
            assertEquals("1", other.say("GET a"));
        }
    }

    @Test
    void clientReplySwitchesRepliesOff() throws Exception {
        try (var node = new RealNode(); var client = node.connect()) {
            client.line("CLIENT REPLY SKIP").line("SET a 1").line("GET a");
            assertEquals("1", client.read());
            client.line("CLIENT REPLY OFF").line("SET a 2").line("PING").line("GET a").line("foo")
                    .line("CLIENT REPLY ON");
            assertEquals("+OK", client.read());
            assertEquals("2", client.say("GET a"));
            assertEquals("-ERR syntax error", client.say("CLIENT REPLY maybe"));
        }
    }

    @Test
    void clientReplyLeavesTheArrayOfATransactionComplete() throws Exception {
        try (var node = new RealNode(); var client = node.connect()) {
            for (var line : List.of("MULTI", "CLIENT REPLY SKIP", "PING"))
                client.say(line);
            assertEquals(List.of("+OK", "+PONG"), client.say("EXEC"));
            client.line("SET a 1").line("GET a");
            assertEquals("1", client.read());
            for (var line : List.of("MULTI", "CLIENT REPLY OFF", "GET a"))
                client.say(line);
            assertEquals(List.of("+OK", "1"), client.say("EXEC"));
            client.line("PING").line("CLIENT REPLY ON");
            assertEquals("+OK", client.read());
        }
    }

    @Test
    void clientsOfIpv6AreListedAndEndedByTheirAddress() throws Exception {
        try (var node = RealNode.with().host("::1").start();
                var client = node.connect();
                var other = node.connect()) {
            assertEquals("+PONG", other.say("PING"));
            var address = "[::1]:" + other.port();
            var list = (String) client.say("CLIENT LIST");
            assertTrue(list.contains(" addr=" + address + " laddr=[::1]:" + node.address.port()),
                    list);
            assertEquals(1L, client.say("CLIENT KILL ADDR " + address));
            other.assertEnded();
        }
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void silentConnectionsAreProbed(Kind kind) throws Exception {
        assumeTrue(kind.isAvailable());
        try (var node = RealNode.with().loops(kind).start(); var client = node.connect()) {
            assertEquals(List.of("tcp-keepalive", "300"), client.say("CONFIG GET tcp-keepalive"));
            var seconds = secondsToProbe(node.address.port(), client.port());
            assertTrue(seconds > 200 && seconds <= 300, "first probe after " + seconds + " s");
        }
    }

    /// Reads the timer of the server's end of a connection; 02 stands for keep-alive, in hundredths of a second.
    private static long secondsToProbe(int server, int client) throws IOException {
        var ends = Pattern.compile("\\s*\\d+: \\w+:%04X \\w+:%04X \\w+ \\S+ 02:(\\w+) .*"
                .formatted(server, client));
        for (var table : List.of("/proc/net/tcp", "/proc/net/tcp6")) {
            for (var line : Files.readAllLines(Path.of(table))) {
                var match = ends.matcher(line);
                if (match.matches()) return Long.parseLong(match.group(1), 16) / 100;
            }
        }
        return -1;
    }
}
