package org.bellwether.node.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.bellwether.api.Address;
import org.bellwether.api.ClusterId;
import org.bellwether.api.ClusterView.Peer;
import org.bellwether.api.ClusterView.Trouble;
import org.bellwether.api.Command;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.api.Placement;
import org.bellwether.api.RespAddresses;
import org.bellwether.node.config.ClusterConfig;
import org.bellwether.node.membership.MembershipPlanner.Safety;
import org.bellwether.raft.Ballot;
import org.bellwether.raft.Event;
import org.bellwether.raft.Membership;
import org.bellwether.raft.Message;
import org.bellwether.raft.Position;
import org.bellwether.raft.Raft;
import org.bellwether.raft.RaftConfig;
import org.bellwether.raft.Synced;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Which membership changes a leader makes, and when. [Raft] is real; the test answers for the
/// other nodes.
class MembershipPlannerTest {
    private static final int HEARTBEAT = 10;
    private static final int TIMEOUT = 100;
    private static final int DEAD = 300;
    private static final int STEADY = 100 * HEARTBEAT;
    private static final Address LOST = new Address("lost", 1);
    private static final ClusterConfig CONFIG = ClusterConfig.DEFAULT
            .withDeadAfter(Duration.ofSeconds(3));
    private static final NodeId A = id(1);
    private static final NodeId B = id(2);
    private static final NodeId C = id(3);
    private static final NodeId D = id(4);

    private final Set<NodeId> full = new HashSet<>();
    private MembershipPlanner planner = new MembershipPlanner(A, CONFIG, new VoterRules());
    private final List<NodeId> alive = new ArrayList<>();
    private Membership membership = membership(A, B, C);
    private Raft raft = start();

    private static NodeId id(int number) {
        return new NodeId(new UUID(1, number));
    }

    private static Membership membership(NodeId... voters) {
        return new Membership(new ClusterId(new UUID(0, 1)), Arrays.stream(voters)
                .map(id -> member(id, true)).toList());
    }

    private static Member member(NodeId id, boolean voter) {
        return new Member(id, "n" + id.uuid().getLeastSignificantBits(), voter,
                new Address("memory", 1), new Address("memory", 2));
    }

    private Raft start() {
        var bootstrap = membership.bootstrapEntry();
        return new Raft(A, new RaftConfig(HEARTBEAT, TIMEOUT, 5, 1 << 20, 1 << 20, 1 << 20, 8),
                _ -> 0, Ballot.INITIAL, Position.NONE, List.of(bootstrap.position()),
                bootstrap.position(), 1, List.of(), List.of(bootstrap));
    }

    /// Makes this node the leader, and lets all other nodes answer it.
    private void lead(Membership membership) {
        this.membership = membership;
        raft = start();
        for (var member : membership.members()) {
            if (member.id().equals(A)) continue;
            alive.add(member.id());
            handle(new Event.Connected(member.id()));
        }
        while (!raft.leads())
            tick();
        planner = new MembershipPlanner(A, CONFIG, new VoterRules());
        run(3 * HEARTBEAT);
        for (var peer : alive)
            assertTrue(planner.isHeard(raft, peer));
    }

    private List<Peer> peers() {
        return raft.membership().members().stream()
                .map(member -> new Peer(member, 0, 0, 0, Duration.ZERO, Duration.ZERO, null,
                        full.contains(member.id()) ? Set.of(Trouble.DISK_FULL) : Set.of()))
                .toList();
    }

    private void run(int ticks) {
        for (int i = 1; i <= ticks; i++) {
            tick();
            if (i % HEARTBEAT == 0) planner.onHeartbeat(raft, peers());
        }
    }

    private void tick() {
        handle(new Event.Tick());
    }

    /// Performs the effects of the event, and answers for the nodes that are alive.
    private void handle(Event event) {
        var effects = raft.handle(event);
        effects.sendNow().forEach(sent -> answer(sent.to(), sent.message()));
        if (effects.persist() != null || !effects.sendWhenSynced().isEmpty()) {
            handle(new Event.DiskSynced(new Synced(raft.last(), raft.ballot())));
            effects.sendWhenSynced().forEach(sent -> answer(sent.to(), sent.message()));
        }
    }

    private void answer(NodeId peer, Message message) {
        if (!alive.contains(peer)) return;
        switch (message) {
            case Message.VoteRequest(long term, var kind, _) ->
                handle(new Event.Received(peer, new Message.VoteReply(term, kind, true)));
            case Message.Append append -> handle(new Event.Received(peer,
                    new Message.AppendAck(append.term(), append.last())));
            case Message.Heartbeat(long term, long round, _) ->
                handle(new Event.Received(peer, new Message.HeartbeatReply(term, round, raft.last(),
                        raft.commitIndex())));
            default -> {
            }
        }
    }

    /// All nodes answered a moment ago, but one has died since. A leader that was paused cannot
    /// know that.
    @Test
    void recentContactDoesNotProveThatANodeIsAlive() {
        lead(membership(A, B, C));
        alive.remove(C);
        var next = membership.without(B);
        assertEquals(Safety.CHECKING, planner.safety(raft, next));
        run(2 * HEARTBEAT);
        assertEquals(Safety.CHECKING, planner.safety(raft, next));
        run(TIMEOUT);
        assertEquals(Safety.UNSAFE, planner.safety(raft, next));
    }

    @Test
    void answerToTheCheckProvesThatANodeIsAlive() {
        lead(membership(A, B, C));
        var next = membership.without(B);
        assertEquals(Safety.CHECKING, planner.safety(raft, next));
        run(HEARTBEAT);
        assertEquals(Safety.SAFE, planner.safety(raft, next));
        assertEquals(Safety.CHECKING, planner.safety(raft, next),
                "the next check needs new answers");
    }

    @Test
    void answersExpireAfterAnElectionTimeout() {
        lead(membership(A, B, C));
        var next = membership.without(B);
        assertEquals(Safety.CHECKING, planner.safety(raft, next));
        // The nodes answer, but the caller does not ask for the result in time.
        run(TIMEOUT + 2 * HEARTBEAT);
        alive.remove(C);
        assertEquals(Safety.CHECKING, planner.safety(raft, next));
    }

    @Test
    void changeToASoleVoterNeedsNoCheck() {
        lead(membership(A, B));
        assertEquals(Safety.SAFE, planner.safety(raft, membership.without(B)));
    }

    @Test
    void closedLinkMakesTheChangeUnsafe() {
        lead(membership(A, B, C));
        alive.remove(C);
        handle(new Event.Disconnected(C));
        assertEquals(Safety.UNSAFE, planner.safety(raft, membership.without(B)));
    }

    /// Returns the next membership once the liveness check has passed, or null.
    private @Nullable Membership plan() {
        var planned = planner.nextChange(raft);
        if (planned != null) return planned.next();
        run(HEARTBEAT);
        planned = planner.nextChange(raft);
        return planned == null ? null : planned.next();
    }

    private void settle() {
        for (var next = plan(); next != null; next = plan()) {
            handle(new Event.Reconfigure(next));
            run(HEARTBEAT);
        }
    }

    /// A, B and C vote, and D is a learner.
    private static Membership inZones(String... zones) {
        var all = membership(A, B, C).withLearner(member(D, false), new UUID(0, 9));
        for (int i = 0; i < zones.length; i++)
            all = all.withPlacement(id(i + 1), new Placement(zones[i], Placement.Duty.REGULAR));
        return all;
    }

    private static Membership succeed(Membership before, NodeId successor) {
        var join = new Command.Join(successor.uuid(), "", LOST, LOST);
        return Succession.begin(before, Succession.predecessorsAt(before, LOST), successor, join);
    }

    /// D replaces C.
    private static Membership withSuccessor() {
        return succeed(membership(A, B, C).withAddresses(C, LOST, LOST, RespAddresses.NONE), D);
    }

    private static List<String> names(Membership membership) {
        return membership.members().stream().map(Member::name).toList();
    }

    @Test
    void aFullVoterIsNoPartOfTheRemainingQuorum_unlessTheQuorumIsFullAlready() {
        lead(membership(A, B, C));
        full.add(C);
        assertEquals(Safety.UNABLE, safetyOf(membership.without(B)));
        assertEquals(Safety.SAFE, safetyOf(membership.without(C)));
        full.add(B);
        assertEquals(Safety.SAFE, safetyOf(membership.without(B)));
    }

    private Safety safetyOf(Membership next) {
        assertEquals(Safety.CHECKING, planner.safety(raft, next));
        run(HEARTBEAT);
        return planner.safety(raft, next);
    }

    @Test
    void spareLearnerWithSpaceTakesTheVoteOfANodeThatStaysFull() {
        lead(inZones());
        full.addAll(List.of(B, D));
        run(STEADY);
        assertNull(plan());
        full.clear();
        run(HEARTBEAT);
        full.add(B);
        run(STEADY / 2);
        assertNull(plan());
        run(STEADY / 2);
        settle();
        assertEquals(List.of(A, C, D), raft.membership().voters());
    }

    @Test
    void predecessorIsRemovedBeforeItsSuccessorVotes() {
        lead(withSuccessor());
        assertEquals(List.of("n1", "n2", "n3-old", "n3"), names(raft.membership()));
        alive.removeAll(List.of(C, D));
        run(TIMEOUT);
        assertNull(plan());
        alive.add(D);
        run(HEARTBEAT);
        assertEquals(membership.without(C), plan());
        settle();
        assertEquals(List.of(A, B, D), raft.membership().voters());
        assertEquals(new Member(D, "n3", true, LOST, LOST), raft.membership().find(D));
    }

    @Test
    void secondSuccessorReplacesTheFirst() {
        var next = succeed(withSuccessor(), id(5));
        assertEquals(List.of("n1", "n2", "n3-old", "n3"), names(next));
        assertEquals(List.of(D), next.removed());
        assertEquals(C, next.members().getLast().replaces());
    }

    @Test
    void predecessorThatReturnsKeepsItsNameAndVote() {
        lead(withSuccessor());
        alive.remove(D);
        run(STEADY);
        settle();
        assertEquals(List.of(A, B, C), raft.membership().voters());
        assertEquals(List.of("n1", "n2", "n3"), names(raft.membership()));
    }

    @Test
    void predecessorThatReturnsElsewhereEndsTheSuccession() {
        var elsewhere = new Address("elsewhere", 1);
        lead(withSuccessor().withAddresses(C, elsewhere, elsewhere, RespAddresses.NONE));
        settle();
        assertEquals(List.of(A, B, C), raft.membership().voters());
        assertNull(raft.membership().members().getLast().replaces());
    }

    @Test
    void voteMovesToASteadyLearnerInAnotherZone() {
        lead(inZones("a", "a", "b", "c"));
        assertEquals(List.of("zone a has 2 of 3 voters: writes stop if it fails"),
                PlacementWarnings.of(raft.membership().members()));
        assertNull(plan());
        run(STEADY);
        settle();
        assertEquals(List.of(A, C, D), raft.membership().voters());
        assertEquals(List.of(), PlacementWarnings.of(raft.membership().members()));
    }

    @Test
    void learnerWithoutAZoneImprovesNoSpread() {
        lead(inZones("a", "a", "b", ""));
        run(STEADY);
        assertNull(plan());
    }

    @Test
    void leaderLosesItsVoteToAPreferredLearnerOfItsZone() {
        lead(inZones("a", "b", "c").withPlacement(D,
                new Placement("a", Placement.Duty.PREFERRED_LEADER)));
        run(STEADY);
        assertFalse(planner.isToLoseVote(raft));
        settle();
        assertTrue(raft.membership().isVoter(D));
        assertTrue(planner.isToLoseVote(raft));
    }

    @Test
    void standbyReplacesNoVoter() {
        lead(inZones().withPlacement(D, new Placement("", Placement.Duty.STANDBY)));
        alive.remove(C);
        run(DEAD);
        assertNull(plan());
        assertNull(planner.caughtUpLearner(raft, C));
    }

    /// If a dead learner was promoted, only one of two voters would be alive.
    @Test
    void learnerIsPromotedOnlyOnceItAnswers() {
        lead(membership(A).withLearner(member(B, false), new UUID(0, 9)));
        alive.remove(B);
        assertNull(planner.nextChange(raft));
        run(2 * HEARTBEAT);
        assertNull(planner.nextChange(raft));
        alive.add(B);
        run(HEARTBEAT);
        var planned = planner.nextChange(raft);
        assertNotNull(planned);
        assertEquals(List.of(A, B), planned.next().voters());
    }

    @Test
    void deadVoterIsRemovedOnceTheOthersAnswer() {
        lead(membership(A, B, C, D).withVotersTarget(3));
        alive.remove(D);
        run(DEAD);
        assertNull(planner.nextChange(raft));
        run(HEARTBEAT);
        var planned = planner.nextChange(raft);
        assertNotNull(planned);
        assertEquals(member(D, true), planned.dead());
        assertEquals(List.of(A, B, C), planned.next().voters());
    }
}
