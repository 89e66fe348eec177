package org.bellwether.server.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.ChannelException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.bellwether.api.Ack;
import org.bellwether.api.Address;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Limits;
import org.bellwether.api.Member;
import org.bellwether.frontend.loop.EventLoops;
import org.bellwether.log.Identity;
import org.bellwether.transport.Addressee;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.TestPeer;
import org.bellwether.transport.TransportContract;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks the promises of [org.bellwether.transport.Transport] over sockets, between nodes.
///
/// [PeerPortTest] checks connections from anything else.
class NettyTransportTest extends TransportContract {
    private static final EventLoops loops = EventLoops.open("peers", 3);

    @AfterAll
    static void close() {
        loops.close();
    }

    @Override
    protected TestPeer start(int number) throws IOException {
        return new TestNode(loops, number);
    }

    @ParameterizedTest
    @EnumSource
    void messagesBetweenThreeNodesArriveInOrder(EventLoops.Kind kind) throws IOException {
        assumeTrue(kind.isAvailable());
        int count = 3000;
        try (var own = EventLoops.open("order", 3, kind);
                var a = new TestNode(own, 1);
                var b = new TestNode(own, 2);
                var c = new TestNode(own, 3)) {
            var all = List.of(a, b, c);
            for (var node : all)
                node.connect(a, b, c);
            for (var from : all) {
                for (var to : all) {
                    if (!from.equals(to)) from.untilLinkedTo(to);
                }
            }
            for (var node : all)
                node.forget();
            for (var from : all)
                from.onLoop(() -> sendMany(from, all, count));
            for (var node : all) {
                node.await(events -> events.size() >= 2 * count, "all messages");
                for (var from : all) {
                    if (from.equals(node)) continue;
                    String prefix = from.id.uuid().getLeastSignificantBits() + " says ";
                    var heard = node.seen().stream().filter(event -> event.startsWith(prefix))
                            .filter(event -> !event.endsWith(" -1")).toList();
                    assertEquals(count, heard.size());
                    for (int i = 0; i < count; i++)
                        assertEquals(prefix + i, heard.get(i));
                }
            }
        }
    }

    /// Sends several messages in most turns, and one in some.
    private static void sendMany(TestNode from, List<TestNode> all, int count) {
        for (int i = 0; i < count; i++) {
            for (var to : all)
                from.transport.send(to.id, TestNode.say(i));
            if (i % 7 == 0 || i == count - 1) from.transport.flush();
        }
    }

    @ParameterizedTest
    @EnumSource
    void largeMessagesArriveComplete(EventLoops.Kind kind) throws IOException {
        assumeTrue(kind.isAvailable());
        try (var own = EventLoops.open("large", 2, kind);
                var a = new TestNode(own, TestNode.CLUSTER, 1, 0, Limits.DEFAULT);
                var b = new TestNode(own, TestNode.CLUSTER, 2, 0, Limits.DEFAULT)) {
            a.connect(a, b);
            b.connect(a, b);
            a.untilLinkedTo(b);
            byte[] large = new byte[7_000_000];
            new Random(1).nextBytes(large);
            for (int length : new int[]{0, 1, 4000, 4096, 70_000, 1_000_000, 7_000_000}) {
                byte[] part = Arrays.copyOf(large, length);
                a.send(b.id, new PeerMessage.Forward(1, Addressee.leaderOf(1), 1000, Ack.QUORUM,
                        List.of(part)));
                b.await("1 says " + length + " bytes");
            }
            assertEquals(0, b.count("disconnected 1"));
        }
    }

    @Test
    void aClosedNodeIsReportedAtOnce_andReconnectsOnItsPort() throws IOException {
        try (var a = new TestNode(loops, 1)) {
            int port;
            try (var b = new TestNode(loops, 2)) {
                port = b.address().port();
                a.connect(a, b);
                b.connect(a, b);
                a.untilLinkedTo(b);
                b.untilLinkedTo(a);
            }
            a.await("disconnected 2");
            a.await("undelivered 2");
            a.awaitWarning("No link to node n2");
            a.forget();
            try (var again = new TestNode(loops, TestNode.CLUSTER, 2, port, TestNode.LIMITS)) {
                again.connect(a, again);
                a.await("connected 2");
                a.untilLinkedTo(again);
                again.untilLinkedTo(a);
                assertEquals(0, a.count("disconnected 2"));
            }
        }
    }

    @Test
    void linksToARemovedNodeAreClosed_andItIsNotified() throws IOException {
        try (var a = new TestNode(loops, 1); var b = new TestNode(loops, 2)) {
            a.connect(a, b);
            b.connect(a, b);
            a.untilLinkedTo(b);
            b.untilLinkedTo(a);
            a.expel(b.id, a.member());
            a.await("disconnected 2");
            a.await("undelivered 2");
            b.await("disconnected 1");
            b.await("undelivered 1");
            b.awaitWarning("was removed from the cluster");
            b.await("expelled by 1");
        }
    }

    /// A node that is behind may have a membership that is older than the leader. Without a link to
    /// the leader it could never catch up.
    @Test
    void aNodeOutsideTheMembershipIsLinkedInBothDirections() throws IOException {
        try (var lagging = new TestNode(loops, 1); var newer = new TestNode(loops, 2)) {
            lagging.connect(lagging);
            newer.connect(lagging, newer);
            newer.untilLinkedTo(lagging);
            lagging.untilLinkedTo(newer);
            // A membership that still does not contain it changes nothing.
            lagging.forget();
            lagging.connect(lagging.member(), TestNode.member(TestNode.id(3), newer.address()));
            lagging.untilLinkedTo(newer);
            newer.close();
            lagging.await("disconnected 2");
            lagging.await("undelivered 2");
        }
    }

    /// Its machine failed without closing connections, and the process was started on another one.
    @Test
    void aNodeOutsideTheMembershipIsLinkedAtItsNewAddress() throws IOException {
        try (var lagging = new TestNode(loops, 1); var before = new TestNode(loops, 2)) {
            lagging.connect(lagging);
            before.connect(lagging, before);
            lagging.untilLinkedTo(before);
            try (var moved = new TestNode(loops, 2)) {
                moved.connect(lagging, moved);
                moved.untilLinkedTo(lagging);
                before.connect(before);
                lagging.untilLinkedTo(moved);
            }
        }
    }

    /// For example because the process has too many open files.
    @Test
    void aFailedSocketIsRetried_andTheTransportCanClose() throws IOException {
        var refusals = new AtomicInteger(3);
        var real = loops.clientChannels();
        var a = new TestNode(loops, () -> {
            if (refusals.getAndDecrement() > 0) throw new ChannelException("too many open files");
            return real.newChannel();
        }, 1);
        try (a; var b = new TestNode(loops, 2)) {
            a.connect(a, b);
            b.connect(a, b);
            a.awaitWarning("too many open files");
            a.untilLinkedTo(b);
        }
        a.transport.closed().orTimeout(TestNode.HANG.toSeconds(), TimeUnit.SECONDS).join();
    }

    @Test
    void aNodeIsReachedByHostName() throws IOException {
        try (var a = new TestNode(loops, 1); var b = new TestNode(loops, 2)) {
            a.connect(TestNode.member(b.id, new Address("localhost", b.address().port())));
            b.connect(a, b);
            a.untilLinkedTo(b);
        }
    }

    @Test
    void aNodeThatDialedBeforeItWasListedIsNamedInWarnings() throws IOException {
        try (var a = new TestNode(loops, 1)) {
            try (var b = new TestNode(loops, 2)) {
                a.connect(a);
                b.connect(a, b);
                a.untilLinkedTo(b);
                a.connect(a, b);
            }
            a.awaitWarning("No link to node n2");
        }
    }

    @Test
    void aMovedNodeIsDialedAtItsNewAddress() throws IOException {
        try (var unused = new Socket();
                var a = new TestNode(loops, 1);
                var b = new TestNode(loops, 2)) {
            // Bound, but not listening: connections are refused, and no other program gets the port.
            unused.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            a.connect(TestNode.member(b.id, new Address("127.0.0.1", unused.getLocalPort())));
            b.connect(a, b);
            a.awaitWarning("No link to node n2 at 127.0.0.1:" + unused.getLocalPort());
            a.connect(a, b);
            a.untilLinkedTo(b);
        }
    }

    /// A node that lost its disk has joined again at its old address, so the membership has that
    /// address twice.
    @Test
    void aNodeListedAtOurAddressIsNotDialed_untilItReportsAnother() throws IOException {
        try (var a = new TestNode(loops, 1); var b = new TestNode(loops, 2)) {
            var asListed = TestNode.member(b.id, a.address());
            a.connect(a.member(), asListed, TestNode.member(TestNode.id(3), a.address()));
            b.connect(a, b);
            a.untilLinkedTo(b);
            assertEquals(List.of(),
                    a.seen().stream().filter(event -> event.startsWith("warning: ")).toList());
        }
    }

    @Test
    void aNodeAtTheAddressOfADeadOneNamesIt_once() throws IOException {
        try (var a = new TestNode(loops, 1); var b = new TestNode(loops, 2)) {
            var dead = TestNode.member(TestNode.id(3), a.address());
            var advice = "n3 had the address " + a.address()
                    + ", which a new node has taken; run `bell remove " + dead.id() + "`";
            a.connect(a.member(), b.member(), dead);
            for (int attempt = 0; attempt < 2; attempt++) {
                b.connect(a, b);
                b.forget();
                b.connect(a.member(), b.member(), dead);
                b.awaitWarning("it refuses this node: " + advice);
            }
            assertEquals(List.of("warning: " + advice),
                    a.seen().stream().filter(event -> event.startsWith("warning: ")).toList());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n1-old"})
    void aSuccessorDoesNotAdviseRemovingItsPredecessor(String name) throws IOException {
        try (var a = new TestNode(loops, 1); var b = new TestNode(loops, 2)) {
            var lost = new Member(TestNode.id(3), name, true, a.address(), a.address());
            a.connect(a.member(), b.member(), lost);
            b.connect(a.member(), b.member(), lost);
            b.awaitWarning("it refuses this node: a new node is replacing it");
            assertEquals(List.of(),
                    a.seen().stream().filter(event -> event.contains("bell remove")).toList());
        }
    }

    @Test
    void nodesOfDifferentClustersRefuseEachOther_andBothLogIt() throws IOException {
        var other = new ClusterId(new UUID(8, 8));
        try (var a = new TestNode(loops, 1);
                var b = new TestNode(loops, other, 2, 0, TestNode.LIMITS)) {
            a.connect(a, b);
            b.connect(a, b);
            a.awaitWarning(
                    "No link to node n2 at " + b.address() + ": it refuses this node: cluster "
                            + TestNode.CLUSTER + "; this node belongs to cluster " + other);
            b.awaitWarning("Refused a peer link from /127.0.0.1:");
            b.awaitWarning(
                    "cluster " + TestNode.CLUSTER + "; this node belongs to cluster " + other);
            assertEquals(0, a.count("connected 2") + b.count("connected 1"));
        }
    }

    @Test
    void aFrameOverTheLimitClosesTheLink() throws IOException {
        try (var a = new TestNode(loops, 1); var b = new TestNode(loops, 2)) {
            a.connect(a, b);
            b.connect(a, b);
            a.untilLinkedTo(b);
            a.send(b.id, new PeerMessage.Forward(1, Addressee.leaderOf(1), 1000, Ack.QUORUM,
                    List.of(new byte[TestNode.LIMITS.frameBytesMax()])));
            a.await("undelivered 2");
            a.awaitWarning("is over the limit of " + TestNode.LIMITS.frameBytesMax());
            b.await("disconnected 1");
            a.forget();
            b.forget();
            a.untilLinkedTo(b);
        }
    }

    @Test
    void theErrorNamesAPortInUse() throws IOException {
        try (var a = new TestNode(loops, 1)) {
            var settings = TestNode.settings(new Identity(TestNode.id(2), TestNode.CLUSTER),
                    a.address(), null, TestNode.LIMITS, new Random(1));
            var second = new NettyTransport(loops, loops.next(), settings);
            var refused = assertThrows(IOException.class, second::bind);
            assertTrue(refused.toString().contains("127.0.0.1:" + a.address().port()),
                    refused::toString);
            assertThrows(IllegalStateException.class, () -> second.start(a));
        }
    }
}
