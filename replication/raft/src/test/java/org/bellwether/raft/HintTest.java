package org.bellwether.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/// A closed link is a hint that the leader died (ADR 2). A leader that cannot do its work steps
/// down.
class HintTest {
    private static final int HINT = Cores.CONFIG.hintTicksMax();
    private static final int ELECTION_TICKS = Cores.CONFIG.electionTicksMin();

    private final Cores cores = new Cores(3).link();
    private final Core leader = cores.elect(cores.n(1));

    HintTest() {
        cores.run(20);
    }

    @Test
    void deadLeaderIsReplacedWithinAFewTicks() {
        cores.crash(leader);
        cores.run(2 * HINT);
        assertTrue(cores.up().stream().anyMatch(core -> core.raft().leads()));
    }

    /// Voters that still hear the leader refuse. So a hint deposes a living leader only if a
    /// majority lost its links at the same time.
    @Test
    void oneClosedLinkDoesNotDeposeTheLeader() {
        cores.closeLink(leader, cores.n(3));
        cores.block(leader, cores.n(3));
        cores.block(cores.n(3), leader);
        cores.run(500);
        assertTrue(leader.raft().leads());
        assertEquals(1, cores.n(3).raft().term());
        cores.heal();
        cores.openLinks(leader);
        cores.run(1);
        assertEquals(leader.id, cores.n(3).raft().leader());
    }

    @Test
    void closedLinkToAnotherFollowerIsNoHint() {
        cores.closeLink(cores.n(2), cores.n(3));
        cores.n(3).tick(Cores.CONFIG.electionTicksMin() - 1);
        assertTrue(cores.wire.isEmpty());
    }

    /// A term begins with an entry.
    @Test
    void nodeCampaignsOnlyIfItsLogHasSpace() {
        for (var follower : cores.up()) {
            if (follower != leader) follower.handle(new Event.SpaceToLead(false));
        }
        cores.crash(leader);
        cores.run(10 * ELECTION_TICKS);
        assertTrue(cores.up().stream().noneMatch(core -> core.raft().leads()));
        assertEquals(1, cores.n(2).raft().term());
        cores.n(2).handle(new Event.SpaceToLead(true));
        cores.run(4 * ELECTION_TICKS);
        assertTrue(cores.n(2).raft().leads());
    }

    /// While the link stays closed, the node tries again every 10–50 ms.
    @Test
    void preVoteIsRepeatedEveryFewTicksAfterAHint() {
        cores.closeLink(leader, cores.n(3));
        var requests = new int[1];
        cores.lose(packet -> {
            if (packet.from() == cores.n(3)) requests[0]++;
            return true;
        });
        cores.n(3).tick(40 * HINT);
        assertTrue(requests[0] >= 20, "requests: " + requests[0]);
    }

    @Test
    void learnerIgnoresHints() {
        var mixed = new Cores(3, 1, Cores.CONFIG, Core.Maker.HONEST).link();
        var head = mixed.elect(mixed.n(1));
        mixed.closeLink(head, mixed.n(4));
        mixed.wire.clear();
        mixed.n(4).tick(500);
        assertTrue(mixed.wire.isEmpty());
    }

    @Test
    void firstElectionStartsAFewTicksAfterTheLinksOpen() {
        var fresh = new Cores(5).link();
        fresh.run(4 * HINT);
        assertEquals(1, fresh.all.stream().filter(core -> core.raft().leads()).count());
    }

    /// If the oldest unsynced write is older than an election timeout, the leader hands over or
    /// steps down.
    @Test
    void leaderWhoseDiskHangsHandsOver() {
        leader.diskWaits = true;
        leader.propose("a");
        cores.run(ELECTION_TICKS + 2);
        assertFalse(leader.raft().leads());
        var next = cores.elect();
        assertEquals(2, next.raft().term());
        next.propose("b");
        cores.run(20);
        assertEquals(next.raft().last().index(), next.raft().commitIndex());
        assertEquals(2, leader.raft().syncedIndex());
        leader.diskWaits = false;
        leader.sync();
        cores.run(20);
        assertEquals(next.applied, leader.applied);
    }

    @Test
    void leaderWhoseDiskHangsStepsDownIfNoTransferSucceeds() {
        leader.diskWaits = true;
        leader.propose("a");
        cores.lose(packet -> packet.message() instanceof Message.TimeoutNow);
        cores.run(2 * ELECTION_TICKS + 2);
        assertFalse(leader.raft().leads());
    }

    @Test
    void leaderStaysWhileAllDisksHang_evenIfItsOwnRecoversLast() {
        hangAllDisks();
        recoverDisksOfFollowers();
        cores.run(ELECTION_TICKS / 2);
        assertTrue(leader.raft().acceptsProposals());
        assertEquals(1, leader.raft().term());
    }

    @Test
    void leaderHandsOverOnceOnlyItsOwnDiskHangs() {
        hangAllDisks();
        recoverDisksOfFollowers();
        cores.run(ELECTION_TICKS + 2);
        assertFalse(leader.raft().leads());
    }

    private void hangAllDisks() {
        cores.all.forEach(core -> core.diskWaits = true);
        leader.propose("a");
        cores.run(5 * ELECTION_TICKS);
        assertTrue(leader.raft().acceptsProposals());
    }

    private void recoverDisksOfFollowers() {
        for (var follower : cores.others(leader)) {
            follower.diskWaits = false;
            follower.sync();
        }
        cores.settle();
    }

    @Test
    void leaderWithASlowDiskStays() {
        leader.diskWaits = true;
        for (int i = 0; i < 20; i++) {
            leader.propose("a" + i);
            cores.run(ELECTION_TICKS / 2);
            leader.sync();
            cores.settle();
        }
        assertTrue(leader.raft().leads());
        assertEquals(22, leader.applied.size());
    }

    /// @return the term of the former leader, which could not hand over either
    private long stepDownBecauseTheDiskHangs() {
        leader.diskWaits = true;
        leader.propose("a");
        cores.lose(packet -> packet.message() instanceof Message.TimeoutNow);
        cores.run(2 * ELECTION_TICKS + 2);
        assertFalse(leader.raft().leads());
        return leader.raft().term();
    }

    /// It could not lead, and its campaigns would only delay the other nodes.
    @Test
    void nodeWhoseDiskHangsDoesNotCampaign() {
        long term = stepDownBecauseTheDiskHangs();
        int groups = leader.unsyncedGroups();
        cores.isolate(leader);
        leader.tick(20 * ELECTION_TICKS);
        for (var other : cores.others(leader))
            leader.receive(other, new Message.VoteReply(term + 1, Message.VoteKind.PRE_VOTE, true));
        leader.tick(20 * ELECTION_TICKS);
        assertEquals(term, leader.raft().term());
        assertEquals(groups, leader.unsyncedGroups());
    }

    @Test
    void nodeCampaignsAgainWhenItsDiskHasRecovered() {
        long term = stepDownBecauseTheDiskHangs();
        cores.isolate(leader);
        leader.diskWaits = false;
        leader.sync();
        leader.tick(20 * ELECTION_TICKS);
        for (var other : cores.others(leader))
            leader.receive(other, new Message.VoteReply(term + 1, Message.VoteKind.PRE_VOTE, true));
        assertEquals(term + 1, leader.raft().term());
    }
}
