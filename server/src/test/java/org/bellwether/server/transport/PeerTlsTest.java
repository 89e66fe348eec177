package org.bellwether.server.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.bellwether.api.Address;
import org.bellwether.client.connection.ClientTls;
import org.bellwether.frontend.loop.EventLoops;
import org.bellwether.frontend.security.Authority;
import org.bellwether.frontend.security.SecuritySettings;
import org.bellwether.frontend.tls.Certificates;
import org.bellwether.frontend.tls.NodeTls;
import org.bellwether.log.Identity;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Links between the nodes of a secure cluster, and what cannot become one.
class PeerTlsTest {
    private static final long NOW = System.currentTimeMillis();
    private static final Authority OURS = Certificates.createAuthority(NOW);
    private static final Authority OTHER = Certificates.createAuthority(NOW);
    private static final EventLoops loops = EventLoops.open("peers", 2);

    @AfterAll
    static void close() {
        loops.close();
    }

    private static SecuritySettings settings(boolean required, Authority... authorities) {
        return new SecuritySettings(required, List.of(authorities), List.of(), List.of(),
                List.of());
    }

    private static TestNode node(int number, Authority... authorities) throws IOException {
        var node = new TestNode(loops, number);
        tls(node).update(settings(true, authorities), NOW);
        return node;
    }

    private static NodeTls tls(TestNode node) {
        return node.transport.settings().tls();
    }

    /// Returns a node that has the ID `number`, and the certificate of node `certified`.
    private static TestNode impostor(int number, int certified) throws IOException {
        var tls = new NodeTls(TestNode.id(certified), List.of("localhost"));
        tls.update(settings(true, OURS), NOW);
        return new TestNode(loops,
                new PeerSettings(new Identity(TestNode.id(number), TestNode.CLUSTER),
                        new Address("127.0.0.1", 0), null, TestNode.LIMITS, new Random(number), "",
                        List.of(), tls),
                TestNode.HANG);
    }

    private static void link(TestNode one, TestNode other) {
        one.connect(one, other);
        other.connect(one, other);
    }

    private static void awaitSecureLinks(TestNode one, TestNode other) {
        Await.until(() -> one.seen() + " / " + other.seen(), () -> one.loop
                .submit(() -> one.transport.isSecurelyLinked(other.id)).syncUninterruptibly()
                .getNow());
    }

    private static void assertNeverLinked(TestNode... nodes) {
        for (var node : nodes) {
            assertEquals(List.of(),
                    node.seen().stream().filter(event -> !event.startsWith("warning")).toList());
        }
    }

    @Test
    void datesDoNotCount() throws IOException {
        try (var one = node(1, OURS); var other = new TestNode(loops, 2)) {
            tls(other).update(settings(true, OURS), NOW - Duration.ofDays(3000).toMillis());
            link(one, other);
            one.untilLinkedTo(other);
            other.untilLinkedTo(one);
            awaitSecureLinks(one, other);
        }
    }

    @Test
    void nodeWithoutTlsIsRefused() throws IOException {
        try (var one = node(1, OURS); var plain = new TestNode(loops, 2)) {
            link(one, plain);
            plain.awaitWarning("this cluster requires TLS");
            one.awaitWarning("TLS failed");
            assertNeverLinked(one, plain);
        }
    }

    @Test
    void nodeOfAnotherAuthorityIsRefused() throws IOException {
        try (var one = node(1, OURS); var foreign = node(2, OTHER)) {
            link(one, foreign);
            one.awaitWarning("the certificate does not belong to this cluster");
            foreign.awaitWarning("the certificate does not belong to this cluster");
            assertNeverLinked(one, foreign);
        }
    }

    @Test
    void certificateOfAnotherNodeIsRefusedInBothDirections() throws IOException {
        try (var one = node(1, OURS); var impostor = impostor(2, 3)) {
            link(one, impostor);
            var refusal = "the certificate is not that of node " + impostor.id;
            impostor.awaitWarning("it refuses this node: " + refusal);
            one.awaitWarning(impostor.address() + ": " + refusal);
            one.send(impostor.id, TestNode.say(1));
            assertEquals(0, impostor.count("1 says 1"));
            assertNeverLinked(one);
        }
    }

    @Test
    void onlyTheDialedNodeCanReportARemoval() throws IOException {
        try (var one = node(1, OURS); var impostor = impostor(2, 3)) {
            impostor.expel(one.id);
            one.connect(one, impostor);
            one.awaitWarning("the certificate is not that of node " + impostor.id);
            assertNeverLinked(one);
        }
    }

    @Test
    void removedNodeIsToldSo() throws IOException {
        try (var one = node(1, OURS); var removed = node(2, OURS)) {
            one.expel(removed.id, one.member());
            removed.connect(one, removed);
            removed.await("expelled by 1");
            assertNeverLinked(one);
        }
    }

    /// Clients know the certificate of the authority, but have none of their own.
    @Test
    void clientOfTheClusterIsRefused() throws Exception {
        var client = ClientTls.trusting(OURS.certificatePem());
        try (var one = node(1, OURS)) {
            one.connect(one);
            try (var socket = client.context().getSocketFactory().createSocket("127.0.0.1",
                    one.address().port())) {
                assertThrows(IOException.class, () -> {
                    socket.getOutputStream().write(new Hello(Hello.PROTOCOL, Hello.FORMAT,
                            TestNode.CLUSTER, TestNode.id(2), one.id, one.address()).encode());
                    var _ = socket.getInputStream().read();
                });
            }
            one.awaitWarning("Refused a peer link");
            assertNeverLinked(one);
        }
    }

    @Test
    @Tag("integration")
    void linksGetTlsWhileOneNodeKnowsTheSettingsBeforeTheOther() throws IOException {
        try (var one = new TestNode(loops, 1); var other = new TestNode(loops, 2)) {
            link(one, other);
            one.untilLinkedTo(other);
            tls(one).update(settings(false, OURS), NOW);
            one.awaitWarning("TLS failed");
            // The other node needs a link to learn the settings.
            other.forget();
            one.untilLinkedTo(other);
            tls(other).update(settings(false, OURS), NOW);
            awaitSecureLinks(one, other);
        }
    }

    @Test
    void openLinksOfAReplacedAuthorityAreClosed() throws IOException {
        try (var one = node(1, OURS); var holder = node(2, OURS)) {
            link(one, holder);
            holder.untilLinkedTo(one);
            one.untilLinkedTo(holder);
            tls(one).update(settings(true, OTHER), NOW);
            one.await("disconnected 2");
            holder.await("disconnected 1");
            one.awaitWarning("the certificate does not belong to this cluster");
            assertEquals(1, one.count("connected 2"));
        }
    }

    /// A node can learn of both steps of a rotation before it has renewed a link.
    @Timeout(120)
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void renewalLosesNoMessageAndCausesNoEvent(boolean keepsOldAuthority) throws IOException {
        try (var one = node(1, OURS); var other = node(2, OURS)) {
            link(one, other);
            awaitSecureLinks(one, other);
            awaitSecureLinks(other, one);
            other.forget();
            for (var node : List.of(one, other)) {
                tls(node).update(
                        keepsOldAuthority ? settings(true, OURS, OTHER) : settings(true, OTHER),
                        NOW);
            }
            var expected = new ArrayList<String>();
            for (int afterwards = 0; afterwards < 100;) {
                one.send(other.id, TestNode.say(expected.size()));
                expected.add("1 says " + expected.size());
                if (other.loop.submit(() -> other.transport.isSecurelyLinked(one.id))
                        .syncUninterruptibly().getNow())
                    afterwards++;
            }
            other.await(expected.getLast());
            assertIterableEquals(expected,
                    other.seen().stream().filter(event -> !event.startsWith("warning")).toList());
            one.onLoop(one.transport::close);
            other.await("disconnected 1");
            other.await("undelivered 1");
        }
    }

    @Test
    void nodeThatMissedTheLastStepOfAReplacementStillConnects() throws IOException {
        try (var ahead = node(1, OTHER); var behind = node(2, OURS, OTHER)) {
            link(ahead, behind);
            awaitSecureLinks(ahead, behind);
        }
    }

    @Test
    void copyOfADirectoryIsFoundThroughTls() throws IOException {
        try (var running = node(1, OURS)) {
            running.connect(running);
            var copy = new NodeTls(running.id, List.of("localhost"));
            copy.update(settings(true, OURS), NOW);
            var identity = new Identity(running.id, TestNode.CLUSTER);
            long deadline = System.nanoTime() + TestNode.HANG.toNanos();
            // A probe waits only a second for the handshake.
            while (DuplicateProbe.findRunning(identity, running.address(), running.address(),
                    copy) == null)
                assertTrue(System.nanoTime() < deadline, running.seen()::toString);
        }
    }
}
