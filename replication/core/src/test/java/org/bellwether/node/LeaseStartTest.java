package org.bellwether.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.bellwether.api.Address;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.node.config.ClusterConfig;
import org.bellwether.node.reads.Lease;
import org.bellwether.raft.Ballot;
import org.bellwether.raft.Event;
import org.bellwether.raft.Membership;
import org.bellwether.raft.Message;
import org.bellwether.raft.Message.VoteKind;
import org.bellwether.raft.Position;
import org.bellwether.raft.Raft;
import org.bellwether.raft.RaftConfig;
import org.bellwether.raft.Synced;
import org.junit.jupiter.api.Test;

/// The start and end of a lease, with the real [Raft] and a clock that the test sets.
class LeaseStartTest {
    private static final RaftConfig CONFIG = new RaftConfig(10, 100, 5, 1 << 20, 1 << 20, 1 << 16,
            4);
    private static final long LEASE_NANOS = 1_000;
    private static final NodeId PEER = id(2);

    private final Lease lease = new Lease();
    private final Raft raft = raft();
    /// Negative, because the origin of a monotonic clock is arbitrary.
    private long now = -5_000;

    LeaseStartTest() {
        for (int i = 0; i < 2 * CONFIG.electionTicksMin(); i++)
            handle(new Event.Tick());
        received(new Message.VoteReply(1, VoteKind.PRE_VOTE, true));
        received(new Message.VoteReply(1, VoteKind.VOTE, true));
        received(new Message.AppendAck(1, raft.last()));
        assertTrue(raft.leads());
        assertEquals(raft.last().index(), raft.commitIndex());
    }

    private static NodeId id(int number) {
        return new NodeId(new UUID(7, number));
    }

    private static Raft raft() {
        var members = List.of(1, 2, 3).stream().map(number -> new Member(id(number), "n" + number,
                true, new Address("n", number), new Address("n", 100 + number))).toList();
        var bootstrap = new Membership(new ClusterId(new UUID(1, 2)), members).withLeaseReads(true)
                .bootstrapEntry();
        return new Raft(id(1), CONFIG, _ -> 0, Ballot.INITIAL, Position.NONE,
                List.of(bootstrap.position()), bootstrap.position(), 1, List.of(),
                List.of(bootstrap));
    }

    private void handle(Event event) {
        var effects = raft.handle(event);
        lease.afterEvent(raft, now);
        if (effects.persist() != null)
            handle(new Event.DiskSynced(new Synced(raft.last(), raft.ballot())));
    }

    private void received(Message message) {
        handle(new Event.Received(PEER, message));
    }

    /// @return the number of the round
    private long sendRound() {
        long before = raft.round();
        while (raft.round() == before)
            handle(new Event.Tick());
        return raft.round();
    }

    private void answer(long round) {
        received(new Message.HeartbeatReply(1, round, raft.last(), 0));
    }

    private boolean holdsAt(long nanos) {
        return lease.holds(nanos, LEASE_NANOS);
    }

    @Test
    void leaseStartsWhenTheRoundIsSent_notWhenItIsAnswered() {
        now = 100;
        long round = sendRound();
        assertFalse(holdsAt(101));
        now = 1_050;
        answer(round);
        assertTrue(holdsAt(1_099));
        assertFalse(holdsAt(1_100));
    }

    @Test
    void answerToAnOlderRoundGivesAnOlderLease() {
        now = 100;
        long older = sendRound();
        now = 500;
        long newer = sendRound();
        answer(older);
        assertFalse(holdsAt(1_100));
        answer(newer);
        assertTrue(holdsAt(1_499));
        assertFalse(holdsAt(1_500));
    }

    /// An uncommitted membership change suspends the lease. Its commit does not extend the lease.
    @Test
    void suspensionDoesNotExtendTheLease() {
        now = 100;
        long round = sendRound();
        answer(round);
        handle(new Event.Reconfigure(raft.membership().withVotersTarget(5)));
        assertFalse(holdsAt(200));
        now = 900;
        received(new Message.AppendAck(1, raft.last()));
        assertEquals(round, raft.leaseRound());
        assertFalse(holdsAt(1_100));
        now = 950;
        answer(sendRound());
        assertTrue(holdsAt(1_949));
    }

    @Test
    void leaseEndsWithLeadership() {
        now = 100;
        answer(sendRound());
        assertTrue(holdsAt(200));
        received(new Message.HeartbeatReply(2, 0, raft.last(), 0));
        assertFalse(holdsAt(200));
    }

    /// The leader remembers when it sent the latest rounds. An answer to an older one gives no
    /// lease.
    @Test
    void answerToAForgottenRoundGivesNoLease() {
        now = 100;
        long first = sendRound();
        for (int i = 0; i < 100; i++) {
            now += 1;
            sendRound();
            // Keeps the node leader, but answers no heartbeat round.
            received(new Message.AppendAck(1, raft.last()));
        }
        answer(first);
        assertFalse(holdsAt(first + 100));
        answer(raft.round());
        assertTrue(holdsAt(now + LEASE_NANOS - 1));
        assertFalse(holdsAt(now + LEASE_NANOS));
    }

    /// A voter counts ticks, of which the first may come at once, and its clock may be 10 % faster
    /// than the leader's.
    @Test
    void leaseIsShorterThanTheElectionTimeoutOfAnyVoter() {
        var config = ClusterConfig.DEFAULT;
        assertEquals(Duration.ofMillis(891), config.lease());
        var voteWithheldFor = config.electionTimeout().minus(config.tick());
        assertTrue(config.lease().compareTo(voteWithheldFor.multipliedBy(10).dividedBy(11)) < 0);
    }
}
