package org.bellwether.node.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.UUID;
import org.bellwether.api.Address;
import org.bellwether.api.NodeId;
import org.junit.jupiter.api.Test;

/// The cases that the simulation does not reach.
class BootstrapAttemptTest {
    private static final Address A = new Address("a", 1);
    private static final Address B = new Address("b", 1);

    private final BootstrapParticipant first = node(1);
    private final BootstrapParticipant second = node(2);
    private final BootstrapAttempt attempt = new BootstrapAttempt(first, List.of(A, B));

    private static BootstrapParticipant node(int id) {
        return BootstrapParticipant.empty(new UUID(0, id), List.of("a:1", "b:1"), null, _ -> {});
    }

    private BootstrapAttempt.Action reserve(BootstrapParticipant other) {
        var step = assertInstanceOf(BootstrapAttempt.ReserveNode.class, attempt.onBackups(null));
        return attempt.onReply(other.reserve(step.founder()));
    }

    @Test
    void diskThatIsReplacedBetweenTheRoundsEndsTheAttempt() {
        attempt.onReply(first.reply());
        attempt.onReply(second.reply());
        assertEquals(new BootstrapAttempt.RetryLater("b:1 has just been replaced"),
                reserve(node(3)));
        assertTrue(first.beginJoining(first.joinTicket()));
    }

    @Test
    void onlyASingleNodeWithDataCreatesTheCluster() {
        var imported = withData(3);
        for (var other : List.of(first, withData(4))) {
            var ofOther = new BootstrapAttempt(other, List.of(A, B));
            ofOther.onReply(other.reply());
            assertTrue(ofOther.onReply(imported.reply()).toString().contains("b:1 has data"));
        }
        var own = new BootstrapAttempt(imported, List.of(B, A));
        own.onReply(imported.reply());
        own.onReply(first.reply());
        var step = assertInstanceOf(BootstrapAttempt.ReserveNode.class, own.onBackups(null));
        assertInstanceOf(BootstrapAttempt.CreateCluster.class,
                own.onReply(first.reserve(step.founder())));
    }

    @Test
    void aReservationStopsOnlyAnEmptyCluster() {
        second.reserve(new UUID(0, 9));
        assertFalse(passes(first, second));
        assertTrue(passes(withData(4), second));
    }

    @Test
    void aLossIsReportedOnlyAfterAllNodesWereFoundEmpty() {
        var grown = withData(4);
        first.reserve(grown.reply().id());
        assertEquals(new BootstrapAttempt.AskNode(B), attempt.onReply(first.reply()));
        assertEquals(new BootstrapAttempt.RetryLater("b:1 has data, so this node waits to join it"),
                attempt.onReply(grown.reply()));

        var later = new BootstrapAttempt(first, List.of(A, B));
        later.onReply(first.reply());
        assertTrue(later.onReply(second.reply()).toString().contains("has lost its data"));
    }

    @Test
    void aRemovedNodeStopsAllThatHaveNotSeenItsRemoval() {
        var id = new NodeId(new UUID(0, 3));
        var removed = BootstrapParticipant.removed(id, first.reply().list());
        assertFalse(passes(first, removed));
        assertFalse(passes(withData(4), removed));
        assertTrue(passes(withData(4, id), removed));
    }

    private BootstrapParticipant withData(int id, NodeId... formerPeers) {
        return BootstrapParticipant.withData(new UUID(0, id), first.reply().list(),
                List.of(formerPeers));
    }

    private static boolean passes(BootstrapParticipant self, BootstrapParticipant other) {
        var own = new BootstrapAttempt(self, List.of(A, B));
        own.onReply(self.reply());
        return own.onReply(other.reply()) instanceof BootstrapAttempt.CheckBackups;
    }

    @Test
    void initOnAnotherNodeEndsTheAttempt() {
        attempt.onReply(first.reply());
        attempt.onReply(second.reply());
        assertTrue(second.beginCreating());
        assertInstanceOf(BootstrapAttempt.RetryLater.class, reserve(second));
        assertNull(second.reply().reservedBy());
    }

    @Test
    void nodeWithACopiedAddressCreatesNothing() {
        assertInstanceOf(BootstrapAttempt.RetryLater.class, attempt.onReply(second.reply()));
    }

    @Test
    void nodeMayBeListedUnderTwoAddresses() {
        attempt.onReply(first.reply());
        attempt.onReply(first.reply());
        assertInstanceOf(BootstrapAttempt.CreateCluster.class, attempt.onBackups(null));
    }

    @Test
    void silenceAtTheOwnAddressIsNotBlamedOnOtherNodes() {
        assertEquals(new BootstrapAttempt.RetryLater(
                "this node does not answer at its advertised address yet: timeout"),
                attempt.onReply(new BootstrapReply.NoReply("timeout")));
    }
}
