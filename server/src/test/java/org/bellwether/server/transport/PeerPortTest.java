package org.bellwether.server.transport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.bellwether.api.Ack;
import org.bellwether.api.Address;
import org.bellwether.api.Bytes;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Member;
import org.bellwether.frontend.loop.EventLoops;
import org.bellwether.frontend.tls.SealingKey;
import org.bellwether.log.Identity;
import org.bellwether.transport.Addressee;
import org.bellwether.transport.BadFrameException;
import org.bellwether.transport.PeerCodec;
import org.bellwether.transport.PeerMessage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Connects plain sockets to the peer port, or answers a node with them, and breaks the protocol.
class PeerPortTest {
    private static final Address BACK = new Address("127.0.0.1", 1);
    private static final EventLoops loops = EventLoops.open("peers", 2);

    @AfterAll
    static void close() {
        loops.close();
    }

    @Test
    void aConnectionWithoutAHandshakeIsClosedWithoutAnAnswer() throws IOException {
        try (var node = new TestNode(loops, 1)) {
            node.connect(node);
            for (String noise : List.of("GET /v1/cluster HTTP/1.1\r\nHost: x\r\n\r\n",
                    "*1\r\n$4\r\nPING\r\n", "B", "BELLPEEP", "\u0000\u0000\u0000\u0010",
                    "\u001b[31mred\nforged line")) {
                try (var caller = call(node)) {
                    caller.getOutputStream().write(noise.getBytes(ISO_8859_1));
                    caller.shutdownOutput();
                    assertEquals(0, answer(caller).length);
                }
            }
            node.awaitWarning("not a handshake: GET\\x20/v1/cluster\\x20HTTP/1.1");
            node.awaitWarning("not a handshake: \\x1b[31mred\\x0aforged");
            assertTrue(node.seen().stream().allMatch(event -> event.chars()
                    .allMatch(c -> c >= ' ' && c < 0x7f)), node.seen()::toString);
            assertFalse(node.seen().toString().contains("Exception"), node.seen()::toString);
        }
    }

    @Test
    void aRefusedNodeIsToldTheReason() throws IOException, BadFrameException {
        var other = new ClusterId(new UUID(8, 8));
        var me = TestNode.id(2);
        var you = TestNode.id(1);
        try (var node = new TestNode(loops, 1)) {
            node.expel(TestNode.id(4), node.member(), member(2));
            assertEquals("cluster " + other + "; this node belongs to cluster " + TestNode.CLUSTER,
                    greet(node, new Hello(1, 1, other, me, you, BACK)));
            assertEquals("protocol version 2; this node speaks version 1",
                    greet(node, new Hello(2, 1, TestNode.CLUSTER, me, you, BACK)));
            assertEquals("format version 9; this node reads version 1",
                    greet(node, new Hello(1, 9, TestNode.CLUSTER, me, you, BACK)));
            assertEquals("the dialing node claims to be node " + you + ", which is this node",
                    greet(node, new Hello(1, 1, TestNode.CLUSTER, you, you, BACK)));
            assertEquals("this is node " + you + ", not node " + TestNode.id(3),
                    greet(node, new Hello(1, 1, TestNode.CLUSTER, me, TestNode.id(3), BACK)));
            assertEquals("the caller was removed from the cluster",
                    greet(node, new Hello(1, 1, TestNode.CLUSTER, TestNode.id(4), you, BACK)));
            assertNull(greet(node, new Hello(1, 1, TestNode.CLUSTER, me, you, BACK)));
            node.await("connected 2");
            assertEquals(1, node.count("connected 2"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRenewalTakesOverOnlyAtTheOrderlyEndOfItsLink(boolean isOrderly) throws Exception {
        var renewal = new Hello(1, Hello.RENEWAL, TestNode.CLUSTER, TestNode.id(2), TestNode.id(1),
                BACK);
        try (var node = new TestNode(loops, 1)) {
            node.connect(node.member(), member(2));
            assertEquals("there is no link to renew", greet(node, renewal));
            try (var old = welcomed(node, hello(2, 1)); var renewed = welcomed(node, renewal)) {
                send(renewed, TestNode.say(2));
                send(old, TestNode.say(1));
                node.await("2 says 1");
                if (isOrderly) {
                    send(old, new PeerMessage.LinkRenewed());
                    node.await("2 says 2");
                }
                old.shutdownOutput();
                assertEquals(0, answer(isOrderly ? old : renewed).length);
                var last = isOrderly ? "2 says 2" : "disconnected 2";
                node.await(last);
                assertEquals(List.of("connected 2", "2 says 1", last), node.seen().stream()
                        .filter(event -> !event.startsWith("warning")).toList());
            }
        }
    }

    @Test
    void aNodeThatIsRemovedDuringItsRenewalKeepsNoLink() throws Exception {
        var renewal = new Hello(1, Hello.RENEWAL, TestNode.CLUSTER, TestNode.id(2), TestNode.id(1),
                BACK);
        try (var node = new TestNode(loops, 1)) {
            node.connect(node.member(), member(2));
            node.afterMessage = () -> node.transport.connect(List.of(node.member()),
                    List.of(TestNode.id(2)));
            try (var old = welcomed(node, hello(2, 1)); var renewed = welcomed(node, renewal)) {
                send(old, TestNode.say(1), new PeerMessage.LinkRenewed());
                assertEquals(0, answer(renewed).length);
            }
        }
    }

    private static Socket welcomed(TestNode node, Hello hello) throws IOException {
        var caller = call(node);
        caller.getOutputStream().write(hello.encode());
        readWelcome(caller);
        return caller;
    }

    private static void send(Socket caller, PeerMessage... messages) throws IOException {
        var packet = new ByteArrayOutputStream();
        for (var message : messages) {
            var frame = PeerCodec.encode(message);
            packet.write(frame.head(), 0, frame.headBytes());
        }
        packet.writeTo(caller.getOutputStream());
    }

    @Test
    void aCorruptHelloIsRefused() throws IOException {
        try (var node = new TestNode(loops, 1)) {
            node.connect(node.member(), member(2));
            byte[] hello = hello(2, 1).encode();
            hello[30] ^= 1;
            try (var caller = call(node)) {
                caller.getOutputStream().write(hello);
                assertEquals(0, answer(caller).length);
            }
            node.awaitWarning("a handshake with a wrong checksum");
        }
    }

    @Test
    void aSilentConnectionIsClosed() throws IOException {
        var settings = TestNode.settings(new Identity(TestNode.id(1), TestNode.CLUSTER),
                new Address("127.0.0.1", 0), null, TestNode.LIMITS, new Random(1));
        try (var node = new TestNode(loops, settings, Duration.ofMillis(50))) {
            node.connect(node);
            try (var caller = call(node)) {
                assertEquals(0, answer(caller).length);
            }
            node.awaitWarning("no handshake in time");
        }
    }

    @Test
    void anIncompleteHelloIsClosed() throws IOException {
        var settings = TestNode.settings(new Identity(TestNode.id(1), TestNode.CLUSTER),
                new Address("127.0.0.1", 0), null, TestNode.LIMITS, new Random(1));
        try (var node = new TestNode(loops, settings, Duration.ofMillis(200))) {
            node.connect(node.member(), member(2));
            try (var caller = call(node)) {
                byte[] hello = hello(2, 1).encode();
                caller.getOutputStream().write(hello, 0, hello.length - 1);
                assertEquals(0, answer(caller).length);
            }
            node.awaitWarning("no handshake in time");
        }
    }

    @Test
    void silentConnectionsCannotExceedTheHandshakeLimit() throws IOException, BadFrameException {
        try (var node = new TestNode(loops, 1)) {
            node.connect(node.member(), member(2));
            var silent = new ArrayList<Socket>();
            try {
                for (int i = 0; i < 65; i++)
                    silent.add(call(node));
                node.awaitWarning("too many handshakes at once");
            } finally {
                for (var socket : silent)
                    socket.close();
            }
            // Handshakes can start again after the node has noticed the closed connections.
            @Nullable
            String refusal;
            do {
                refusal = greet(node, hello(2, 1));
            } while (refusal != null);
            node.await("connected 2");
        }
    }

    @Test
    void aNewerLinkReplacesTheOlderOne_withoutAnEvent() throws IOException {
        try (var node = new TestNode(loops, 1)) {
            node.connect(node.member(), member(2));
            try (var older = linked(node, 2)) {
                older.getOutputStream().write(frame(TestNode.say(1)));
                node.await("2 says 1");
                try (var newer = linked(node, 2)) {
                    assertEquals(0, answer(older).length, "the older one is closed");
                    newer.getOutputStream().write(frame(TestNode.say(2)));
                    node.await("2 says 2");
                    assertEquals(0, node.count("disconnected 2"));
                }
                node.await("disconnected 2");
                assertEquals(List.of("connected 2", "2 says 1", "connected 2", "2 says 2",
                        "disconnected 2"),
                        node.seen().stream().filter(event -> !event.startsWith("warning"))
                                .toList());
            }
        }
    }

    @Test
    void aBadFrameClosesTheLink_andIsNotDelivered() throws IOException {
        byte[] good = frame(TestNode.say(5));
        byte[] flipped = good.clone();
        flipped[good.length - 1] ^= 1;
        byte[] huge = ByteBuffer.allocate(16).putInt(Integer.MAX_VALUE).array();
        byte[] justOver = ByteBuffer.allocate(16).putInt(TestNode.LIMITS.frameBytesMax() - 3)
                .array();
        byte[] empty = new byte[16];
        try (var node = new TestNode(loops, 1)) {
            node.connect(node.member(), member(2));
            for (byte[] bad : List.of(flipped, huge, justOver, empty)) {
                node.forget();
                try (var peer = linked(node, 2)) {
                    peer.getOutputStream().write(good);
                    peer.getOutputStream().write(bad);
                    node.await("disconnected 2");
                    node.awaitWarning("is closed: ");
                    assertEquals(0, answer(peer).length);
                    assertEquals(1, node.count("2 says 5"));
                }
            }
        }
    }

    @Test
    void aFrameCanArriveByteByByte() throws IOException {
        try (var node = new TestNode(loops, 1)) {
            node.connect(node.member(), member(2));
            try (var peer = call(node)) {
                peer.setTcpNoDelay(true);
                for (byte b : hello(2, 1).encode())
                    peer.getOutputStream().write(b);
                node.await("connected 2");
                for (byte b : frame(TestNode.say(6)))
                    peer.getOutputStream().write(b);
                node.await("2 says 6");
            }
        }
    }

    @Test
    void theLinkToAPeerThatDoesNotReadIsClosedAtTheLimit() throws IOException {
        try (var silent = listen(); var node = new TestNode(loops, 1)) {
            node.connect(node.member(), at(silent));
            try (var link = silent.accept()) {
                link.getInputStream().readNBytes(Hello.bytes(BACK.host().length()));
                link.getOutputStream().write(HandshakeReply.welcome(Bytes.EMPTY).encode());
                var message = new PeerMessage.Forward(1, Addressee.leaderOf(1), 1000, Ack.QUORUM,
                        List.of(new byte[60_000]));
                // The buffers of the operating system fill first, whatever their size, then ours.
                int sent = 0;
                while (node.count("undelivered 2") == 0) {
                    node.send(TestNode.id(2), message);
                    assertTrue(sent++ < 10_000, "the link was never closed");
                }
                node.awaitWarning("is closed: it does not read");
            }
        }
    }

    /// A client that publishes without pause must not separate the nodes.
    @Test
    void publishedMessagesAreDroppedLongBeforeALinkIsClosed() throws IOException {
        try (var silent = listen(); var node = new TestNode(loops, 1)) {
            node.connect(node.member(), at(silent));
            try (var link = silent.accept()) {
                link.getInputStream().readNBytes(Hello.bytes(BACK.host().length()));
                link.getOutputStream().write(HandshakeReply.welcome(Bytes.EMPTY).encode());
                var message = new PeerMessage.Published(new byte[10], new byte[50_000]);
                int sent = 0;
                while (!node.sees(events -> events.toString().contains("messages are dropped"),
                        Duration.ZERO)) {
                    node.send(TestNode.id(2), message);
                    assertTrue(sent++ < 10_000, "never dropped");
                }
                for (int i = 0; i < 100; i++)
                    node.send(TestNode.id(2), message);
                // There is still space for the messages of the nodes, which arrive when the peer
                // reads again.
                var vital = TestNode.say(7);
                node.send(TestNode.id(2), vital);
                assertEquals(0, node.count("undelivered 2"));
                var in = new BufferedInputStream(link.getInputStream());
                byte[] end = frame(vital);
                var last = new byte[end.length];
                while (!Arrays.equals(last, end)) {
                    System.arraycopy(last, 1, last, 0, last.length - 1);
                    int next = in.read();
                    assertTrue(next >= 0, "ended");
                    last[last.length - 1] = (byte) next;
                }
            }
        }
    }

    @Test
    void aWrongAnswerToAHelloIsReported() throws IOException {
        try (var stranger = listen(); var node = new TestNode(loops, 1)) {
            node.connect(node.member(), at(stranger));
            answerOnce(stranger, "HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(ISO_8859_1));
            node.awaitWarning("the answer is not from a Bellwether node");
            answerOnce(stranger, new byte[0]);
            node.awaitWarning("it closed the connection without an answer");
            answerOnce(stranger, HandshakeReply.refused("go\naway\u001b[1m").encode());
            node.awaitWarning("it refuses this node: go?away?[1m");
            byte[] chatty = Arrays.copyOf(HandshakeReply.welcome(Bytes.EMPTY).encode(), 100);
            answerOnce(stranger, chatty);
            node.awaitWarning("it sent data on a connection that it must only read");
            node.await("undelivered 2");
        }
    }

    @Test
    void aHelloHasTheAdvertisedAddress() throws IOException, BadFrameException {
        var advertised = new Address("n1.example", 7501);
        var settings = TestNode.settings(new Identity(TestNode.id(1), TestNode.CLUSTER),
                new Address("127.0.0.1", 0), advertised, TestNode.LIMITS, new Random(1));
        try (var stranger = listen();
                var node = new TestNode(loops, settings, TestNode.HANG)) {
            node.connect(node.member(), at(stranger));
            try (var link = stranger.accept()) {
                var said = link.getInputStream()
                        .readNBytes(Hello.bytes(advertised.host().length()));
                assertEquals(advertised, Hello.decode(said).returnAddress());
            }
        }
    }

    private static void answerOnce(ServerSocket stranger, byte[] bytes) throws IOException {
        try (var link = stranger.accept()) {
            if (link.getInputStream().read() == Claim.FIRST_BYTE) {
                answerOnce(stranger, bytes);
                return;
            }
            link.getInputStream().readNBytes(Hello.bytes(BACK.host().length()) - 1);
            link.getOutputStream().write(bytes);
            link.shutdownOutput();
            answer(link);
        }
    }

    private static Hello hello(int from, int to) {
        return new Hello(1, 1, TestNode.CLUSTER, TestNode.id(from), TestNode.id(to), BACK);
    }

    /// @return the reason of a refusal; null if the node was accepted
    private static @Nullable String greet(TestNode node, Hello hello)
            throws IOException, BadFrameException {
        try (var caller = call(node)) {
            caller.getOutputStream().write(hello.encode());
            byte[] head = caller.getInputStream().readNBytes(HandshakeReply.HEAD_BYTES);
            if (head.length < HandshakeReply.HEAD_BYTES) return "closed";
            int rest = HandshakeReply.bytes(head) - head.length;
            byte[] whole = Arrays.copyOf(head, HandshakeReply.bytes(head));
            System.arraycopy(caller.getInputStream().readNBytes(rest), 0, whole, head.length, rest);
            return HandshakeReply.decode(whole).refusal();
        } catch (SocketException reset) {
            return "closed";
        }
    }

    private static Socket linked(TestNode node, int as) throws IOException {
        long before = node.count("connected " + as);
        var socket = call(node);
        socket.getOutputStream().write(hello(as, 1).encode());
        readWelcome(socket);
        node.await(_ -> node.count("connected " + as) > before, "connected " + as);
        return socket;
    }

    private static void readWelcome(Socket caller) throws IOException {
        byte[] welcome = HandshakeReply.welcome(new SealingKey().publicKey()).encode();
        assertArrayEquals(Arrays.copyOf(welcome, HandshakeReply.HEAD_BYTES), Arrays.copyOf(
                caller.getInputStream().readNBytes(welcome.length), HandshakeReply.HEAD_BYTES));
    }

    private static Socket call(TestNode node) throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), node.address().port());
        socket.setSoTimeout((int) TestNode.HANG.toMillis());
        return socket;
    }

    /// Reads until the other side closes or resets the connection.
    private static byte[] answer(Socket socket) throws IOException {
        try {
            return socket.getInputStream().readAllBytes();
        } catch (SocketException reset) {
            return new byte[0];
        }
    }

    private static byte[] frame(PeerMessage message) {
        return PeerCodec.encode(message).toBytes();
    }

    private static ServerSocket listen() throws IOException {
        var socket = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        socket.setSoTimeout((int) TestNode.HANG.toMillis());
        return socket;
    }

    private static Member at(ServerSocket socket) {
        return TestNode.member(TestNode.id(2), new Address("127.0.0.1", socket.getLocalPort()));
    }

    /// A member that cannot be dialed.
    private static Member member(int number) {
        return TestNode.member(TestNode.id(number), new Address("127.0.0.1", 1));
    }
}
