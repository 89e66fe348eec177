package org.bellwether.server.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.bellwether.api.Address;
import org.bellwether.frontend.loop.EventLoops;
import org.bellwether.frontend.tls.NodeTls;
import org.bellwether.log.Identity;
import org.bellwether.transport.Ports;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Two processes run as the same node, because the directory of one is a copy.
@Tag("integration")
class DuplicateNodeTest {
    private static final EventLoops loops = EventLoops.open("peers", 3);
    private static final Identity SELF = new Identity(TestNode.id(2), TestNode.CLUSTER);
    private static final NodeTls NO_TLS = new NodeTls(SELF.node(), List.of());

    @AfterAll
    static void close() {
        loops.close();
    }

    private static TestNode node(int port, String about, Address... formerAddresses)
            throws IOException {
        var settings = new PeerSettings(SELF, new Address("127.0.0.1", port), null,
                TestNode.LIMITS, new Random(port), about, List.of(formerAddresses), NO_TLS);
        return new TestNode(loops, settings, TestNode.HANG);
    }

    private static Address freeAddress() {
        return new Address("127.0.0.1", Ports.row(1));
    }

    @Test
    void aStartingProcessFindsTheRunningOne() throws IOException {
        var here = new Address("127.0.0.1", 1);
        try (var running = node(0, "process 7, data in /a\nb");
                var other = new TestNode(loops, 1)) {
            running.connect(running, other);
            other.connect(running, other);
            assertEquals(running.address() + " (process 7, data in /a?b)",
                    DuplicateProbe.findRunning(SELF, running.address(), here, NO_TLS));
            assertNull(DuplicateProbe.findRunning(SELF, other.address(), here, NO_TLS));
            assertEquals(0, running.count("duplicate at " + here));
        }
        assertNull(DuplicateProbe.findRunning(SELF, freeAddress(), here, NO_TLS));
    }

    @Test
    void aPeerRefusesTheSecondProcess_whichStops() throws IOException {
        try (var peer = new TestNode(loops, 1);
                var first = node(0, "");
                var second = node(0, "")) {
            peer.connect(peer, first);
            first.connect(peer, first);
            first.untilLinkedTo(peer);
            second.connect(peer, first);
            var found = "duplicate at " + first.address();
            // The peer must hear from the first process all the time.
            while (!second.sees(seen -> seen.contains(found), Duration.ofMillis(50)))
                first.send(peer.id, TestNode.say(1));
            assertEquals(0, first.count("duplicate at " + second.address()));
        }
    }

    @Test
    void aNodeThatMovedReplacesItsSilentFormerProcess() throws IOException {
        try (var peer = new TestNode(loops, 1);
                var silent = node(0, "");
                var moved = node(0, "")) {
            peer.connect(peer, silent);
            silent.connect(peer, silent);
            silent.untilLinkedTo(peer);
            moved.connect(peer);
            peer.forget();
            moved.untilLinkedTo(peer);
        }
    }

    @Test
    void withoutPeers_theProcessThatStartedLaterStops() throws IOException {
        var former = freeAddress();
        try (var moved = node(0, "", former)) {
            moved.connect(moved);
            // The second question comes after some seconds: the process is then older by more than a message takes.
            try (var earlier = new ServerSocket(former.port(), 1,
                    InetAddress.getLoopbackAddress())) {
                earlier.accept().close();
                earlier.accept().close();
            }
            try (var original = node(former.port(), "")) {
                original.connect(original);
                original.await("duplicate at " + moved.address());
                moved.awaitWarning("Another process ran as this node at " + former);
                assertEquals(0, moved.count("duplicate at " + former));
            }
        }
        try (var original = node(0, "")) {
            original.connect(original);
            try (var copy = node(0, "", original.address())) {
                copy.connect(copy);
                copy.await("duplicate at " + original.address());
            }
        }
    }
}
