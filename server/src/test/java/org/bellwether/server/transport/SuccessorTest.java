package org.bellwether.server.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.bellwether.api.Address;
import org.bellwether.api.ClusterId;
import org.bellwether.frontend.loop.EventLoops;
import org.bellwether.frontend.security.Authority;
import org.bellwether.frontend.security.SecuritySettings;
import org.bellwether.frontend.tls.Certificates;
import org.bellwether.raft.Lineage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/// Which nodes can tell a node that its cluster was replaced.
class SuccessorTest {
    private static final long NOW = System.currentTimeMillis();
    private static final Authority OURS = Certificates.createAuthority(NOW);
    private static final ClusterId OLD = TestNode.CLUSTER;
    private static final ClusterId NEW = recovered(OLD);
    private static final EventLoops loops = EventLoops.open("peers", 2);

    @AfterAll
    static void close() {
        loops.close();
    }

    private static ClusterId recovered(ClusterId lost) {
        return Lineage.successorOf(lost, UUID.randomUUID());
    }

    private static TestNode node(ClusterId cluster, int number) throws IOException {
        return new TestNode(loops, cluster, number, 0, TestNode.LIMITS);
    }

    private static TestNode secured(TestNode node, boolean required, Authority authority) {
        node.transport.settings().tls().update(
                new SecuritySettings(required, List.of(authority), List.of(), List.of(), List.of()),
                NOW);
        return node;
    }

    /// The membership of `caller` lists node 2 at the address of `other`.
    private static void dial(TestNode caller, TestNode other) {
        other.connect(other);
        caller.connect(caller.member(), TestNode.member(TestNode.id(2), other.address()));
    }

    private static void assertGoesOn(TestNode caller, String warning) {
        caller.awaitWarning(warning);
        // The event would follow the warning in the same turn.
        caller.onLoop(() -> {});
        assertEquals(List.of(),
                caller.seen().stream().filter(event -> !event.startsWith("warning")).toList());
    }

    @Test
    void onlyRecoveriesMakeSuccessors_alsoWhenTheCountWrapsAround() {
        var first = new ClusterId(new UUID(0x7ffe, 5));
        var later = first;
        for (int recoveries = 1; recoveries <= 100; recoveries++) {
            var sibling = recovered(later);
            later = recovered(later);
            assertTrue(Lineage.succeeds(later, first));
            assertFalse(Lineage.succeeds(first, later) || Lineage.succeeds(later, later));
            assertFalse(Lineage.succeeds(later, sibling) || Lineage.succeeds(sibling, later));
            assertFalse(Lineage.succeeds(later, new ClusterId(new UUID(0x7ffe, 6))));
        }
    }

    @Test
    void anyNodeOfALaterClusterStopsAnOldNode_andWarns() throws IOException {
        var latest = recovered(NEW);
        try (var old = secured(node(OLD, 1), true, OURS);
                var joined = secured(node(latest, 9), true, OURS)) {
            dial(old, joined);
            old.await("replaced by " + latest);
            joined.awaitWarning("old cluster " + OLD + " has returned at " + old.address());
        }
    }

    @Test
    void aNodeThatOnlyGetsACallFromASuccessorGoesOn_andSoDoesTheSuccessor() throws IOException {
        try (var old = node(OLD, 2); var copy = node(NEW, 3)) {
            dial(copy, old);
            assertGoesOn(copy, "this node belongs to cluster " + OLD);
            assertGoesOn(old, "Refused a peer link");
        }
    }

    @Test
    void anotherRecoveryOfTheSameClusterStopsNoNode() throws IOException {
        try (var ours = node(NEW, 1); var sibling = node(recovered(OLD), 2)) {
            dial(ours, sibling);
            assertGoesOn(ours, "it refuses this node: cluster " + NEW);
        }
    }

    @Test
    void aStrangerWithoutTheCertificateStopsNoNode() throws IOException {
        try (var ours = secured(node(OLD, 1), true, OURS);
                var stranger = secured(node(NEW, 2), true, Certificates.createAuthority(NOW))) {
            dial(ours, stranger);
            assertGoesOn(ours, "the certificate does not belong to this cluster");
        }
        try (var ours = secured(node(OLD, 1), false, OURS); var plain = node(NEW, 2)) {
            dial(ours, plain);
            assertGoesOn(ours, "it cannot prove that it has replaced this cluster");
        }
    }

    @Test
    void returnedNodesAreLimited_andForgotten() {
        var returned = new ReturnedNodes(2);
        for (int node : List.of(1, 1, 2, 3)) {
            returned.add(new Hello(1, 1, OLD, TestNode.id(node), TestNode.id(9),
                    new Address("host\n", node)), 0);
        }
        var warnings = returned.warnings(Duration.ofMinutes(14).toNanos());
        assertEquals(2, warnings.size());
        assertTrue(warnings.getLast().contains("at host?:2,"), warnings::toString);
        assertEquals(List.of(), returned.warnings(Duration.ofMinutes(16).toNanos()));
    }
}
