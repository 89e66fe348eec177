package org.bellwether.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Ack;
import org.junit.jupiter.api.Test;

/// The contract of every [Transport]. The test of each implementation extends this class.
public abstract class TransportContract {
    /// Starts the transport of the node with this number, with [TestPeer#LIMITS] and no peers.
    protected abstract TestPeer start(int number) throws IOException;

    private static void link(TestPeer a, TestPeer b) {
        a.connect(a, b);
        b.connect(a, b);
        a.untilLinkedTo(b);
        b.untilLinkedTo(a);
    }

    @Test
    void messagesArriveInOrder_eachOnce() throws IOException {
        try (var a = start(1); var b = start(2)) {
            link(a, b);
            var expected = new ArrayList<String>();
            for (int i = 0; i < 200; i++) {
                a.send(b.id, TestPeer.say(i));
                expected.add("1 says " + i);
            }
            b.await(expected.getLast());
            assertEquals(expected,
                    b.seen().stream().filter(event -> event.matches("1 says \\d+")).toList());
        }
    }

    @Test
    void messagesWaitForFlush_andThoseToUnknownNodesAreDropped() throws IOException {
        try (var a = start(1); var b = start(2)) {
            a.connect(a, b);
            b.connect(a, b);
            a.untilLinkedTo(b);
            a.onLoop(() -> {
                a.transport().send(b.id, TestPeer.say(1));
                a.transport().send(TestPeer.id(9), TestPeer.say(1));
                a.transport().send(a.id, TestPeer.say(1));
            });
            // A later message in the other direction proves that time has passed.
            b.untilLinkedTo(a);
            assertFalse(b.seen().contains("1 says 1"));
            a.onLoop(a.transport()::flush);
            b.await("1 says 1");
        }
    }

    @Test
    void reconnectTellsBothNodesOfTheLoss_andLinksThemAgain() throws IOException {
        try (var a = start(1); var b = start(2)) {
            link(a, b);
            a.onLoop(() -> {
                a.transport().reconnect(TestPeer.id(9));
                a.transport().reconnect(b.id);
                assertFalse(a.transport().isLinked(b.id));
                assertEquals(0, a.count("undelivered 2") + a.count("disconnected 2"));
            });
            a.await("undelivered 2");
            b.await("undelivered 1");
            a.forget();
            b.forget();
            a.untilLinkedTo(b);
            b.untilLinkedTo(a);
        }
    }

    @Test
    void reconnectDropsTheMessagesThatHaveAlreadyArrived() throws IOException {
        try (var a = start(1); var b = start(2)) {
            link(a, b);
            b.onReceived = message -> {
                if (message.equals(TestPeer.say(1))) b.transport().reconnect(a.id);
            };
            a.onLoop(() -> {
                a.transport().send(b.id, TestPeer.say(1));
                a.transport().send(b.id, TestPeer.say(2));
                a.transport().flush();
            });
            b.await("disconnected 1");
            assertEquals(0, b.count("1 says 2"));
        }
    }

    @Test
    void aClosedTransportReportsNoEvents() throws IOException {
        var a = start(1);
        try (var b = start(2)) {
            link(a, b);
            a.close();
            b.await("disconnected 1");
            assertEquals(0, a.count("disconnected 2"));
            assertEquals(0, a.count("undelivered 2"));
        }
    }

    @Test
    void aNodeThatOnlyOneSideNamesIsLinkedInBothDirections() throws IOException {
        try (var a = start(1); var b = start(2)) {
            a.connect(a);
            b.connect(a, b);
            b.untilLinkedTo(a);
            a.untilLinkedTo(b);
            assertEquals(1, a.count("connected 2"));
        }
    }

    @Test
    void aRemovedNodeIsToldSo() throws IOException {
        try (var a = start(1); var b = start(2)) {
            link(a, b);
            a.expel(b.id, a.member());
            b.await("expelled by 1");
            a.await("disconnected 2");
            assertEquals(0, a.count("expelled by 2"));
        }
    }

    @Test
    void aMessageOverTheLimitIsLostWithItsLink_whichOpensAgain() throws IOException {
        try (var a = start(1); var b = start(2)) {
            link(a, b);
            int bytes = TestPeer.LIMITS.frameBytesMax();
            a.send(b.id, new PeerMessage.Forward(1, Addressee.leaderOf(1), 1000, Ack.QUORUM,
                    List.of(new byte[bytes])));
            a.await("undelivered 2");
            b.await("disconnected 1");
            assertEquals(0, b.count("1 says " + bytes + " bytes"));
            b.forget();
            a.untilLinkedTo(b);
        }
    }
}
