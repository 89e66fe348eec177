package org.bellwether.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/// Thesis §3.10: leadership transfer.
class TransferTest {
    private static final int ALMOST_A_TIMEOUT = Cores.CONFIG.electionTicksMin() - 5;

    private final Cores cores = new Cores(3).link();
    private final Core leader = cores.elect(cores.n(1));

    TransferTest() {
        cores.run(20);
    }

    /// "The prior leader sends a TimeoutNow request to the target server" — thesis §3.10
    @Test
    void targetIsElectedWithoutWaitingForATimeout() {
        leader.handle(new Event.Transfer(cores.n(3).id));
        cores.settle();
        assertTrue(cores.n(3).raft().leads());
        assertEquals(2, cores.n(3).raft().term());
        assertEquals(cores.n(3).id, leader.raft().leader());
        assertFalse(leader.raft().transferring());
    }

    /// "The prior leader stops accepting new client requests." — thesis §3.10
    @Test
    void leaderTakesNoProposalsDuringATransfer() {
        leader.handle(new Event.Transfer(cores.n(3).id));
        assertTrue(leader.raft().transferring());
        assertFalse(leader.raft().acceptsProposals());
        assertThrows(IllegalStateException.class, () -> leader.propose("a"));
    }

    /// "The prior leader fully updates the target server's log to match its own" — thesis §3.10
    @Test
    void targetCatchesUpFirst() {
        cores.block(leader, cores.n(3));
        leader.propose("a", "b");
        cores.settle();
        cores.heal();
        leader.handle(new Event.Transfer(cores.n(3).id));
        assertTrue(cores.wire.stream()
                .noneMatch(packet -> packet.message() instanceof Message.TimeoutNow));
        cores.run(25);
        assertTrue(cores.n(3).raft().leads());
        assertEquals(leader.applied, cores.n(3).applied);
    }

    @Test
    void firstSuccessorIsTheDefaultTarget() {
        leader.handle(new Event.Successors(List.of(cores.n(3).id, cores.n(2).id)));
        leader.handle(new Event.Transfer(null));
        cores.settle();
        assertTrue(cores.n(3).raft().leads());
    }

    @Test
    void successorThatIsNotHeardIsSkipped() {
        leader.handle(new Event.Successors(List.of(Cores.id(9), cores.n(2).id)));
        cores.isolate(cores.n(2));
        cores.run(Cores.CONFIG.electionTicksMin() + 1);
        leader.handle(new Event.Transfer(null));
        cores.settle();
        assertTrue(cores.n(3).raft().leads());
    }

    @Test
    void removedLeaderHandsOverToItsFirstSuccessor() {
        leader.handle(new Event.Successors(List.of(cores.n(3).id, cores.n(2).id)));
        leader.handle(new Event.Reconfigure(leader.raft().membership().without(leader.id)));
        cores.run(2);
        assertTrue(cores.n(3).raft().leads());
    }

    @Test
    void removedLeaderSkipsASuccessorThatCannotWin() {
        var five = new Cores(5).link();
        var removed = five.elect(five.n(1));
        five.run(20);
        removed.handle(new Event.Successors(List.of(five.n(5).id, five.n(4).id)));
        five.lose(packet -> packet.to() == five.n(5)
                && packet.message() instanceof Message.Append);
        removed.propose("a");
        five.run(30);
        removed.handle(new Event.Reconfigure(removed.raft().membership().without(removed.id)));
        five.run(2);
        assertTrue(five.n(4).raft().leads());
    }

    @Test
    void leaderWhoseDiskHangsHandsOverToItsFirstSuccessor() {
        leader.handle(new Event.Successors(List.of(cores.n(3).id, cores.n(2).id)));
        leader.diskWaits = true;
        leader.propose("a");
        cores.run(Cores.CONFIG.electionTicksMin() + 5);
        assertTrue(cores.n(3).raft().leads());
    }

    /// "if leadership transfer does not complete after about an election timeout, the prior leader aborts the
    /// transfer and resumes accepting client requests" — thesis §3.10
    @Test
    void leaderTakesProposalsAgainWhenTheTargetDies() {
        leader.handle(new Event.Transfer(cores.n(3).id));
        cores.crash(cores.n(3));
        cores.run(Cores.CONFIG.electionTicksMin() + 1);
        assertTrue(leader.raft().acceptsProposals());
        leader.propose("a");
        cores.settle();
        assertEquals(3, leader.raft().commitIndex());
    }

    @Test
    void downUnknownAndNonVotingNodesAreNoTargets() {
        var mixed = new Cores(2, 1, Cores.CONFIG, Core.Maker.HONEST).link();
        var sole = mixed.elect(mixed.n(1));
        mixed.run(20);
        sole.handle(new Event.Transfer(mixed.n(3).id));
        assertFalse(sole.raft().transferring(), "a learner");
        sole.handle(new Event.Transfer(Cores.id(9)));
        assertFalse(sole.raft().transferring(), "unknown");
        sole.handle(new Event.Transfer(sole.id));
        assertFalse(sole.raft().transferring(), "itself");
        mixed.closeLink(sole, mixed.n(2));
        sole.handle(new Event.Transfer(null));
        assertFalse(sole.raft().transferring(), "down");
    }

    @Test
    void clusterHasALeaderAfterTheTargetLosesItsElection() {
        leader.handle(new Event.Transfer(cores.n(3).id));
        assertTrue(cores.deliverFirst(packet -> packet.message() instanceof Message.TimeoutNow));
        cores.wire.clear();
        var next = cores.elect();
        next.propose("a");
        cores.run(20);
        for (var core : cores.all)
            assertEquals(next.applied, core.applied);
    }

    /// Its vote requests leave when its own vote is synced. If it gave up before that, it would not
    /// even have tried, and the old leader might be elected again.
    @Test
    void targetWithASlowDiskWaitsForItsOwnVote() {
        var target = cores.n(3);
        leader.handle(new Event.Transfer(target.id));
        target.diskWaits = true;
        assertTrue(cores.deliverFirst(packet -> packet.message() instanceof Message.TimeoutNow));
        target.tick(Cores.CONFIG.electionTicksMin());
        target.diskWaits = false;
        target.sync();
        cores.settle();
        assertTrue(target.raft().leads());
        assertEquals(2, target.raft().term());
    }

    /// The heartbeats that reach the target meanwhile must not start another election.
    @Test
    void targetIsElectedAlthoughItsDiskIsSlow() {
        transferWithSlowDisks(List.of(cores.n(3)));
        expectTargetLeadsInNextTerm();
    }

    @Test
    void targetIsElectedAlthoughTheDisksOfItsVotersAreSlow() {
        transferWithSlowDisks(cores.others(cores.n(3)));
        expectTargetLeadsInNextTerm();
    }

    private void transferWithSlowDisks(List<Core> slow) {
        for (var core : slow)
            core.diskWaits = true;
        leader.handle(new Event.Transfer(cores.n(3).id));
        cores.run(ALMOST_A_TIMEOUT);
        for (var core : slow) {
            core.diskWaits = false;
            core.sync();
        }
    }

    /// For example because it loads the classes of a leader on a busy machine.
    @Test
    void targetIsElectedAlthoughItPausesAfterItsVoteRequests() {
        pause(transferUntilVotesAreGranted());
        expectTargetLeadsInNextTerm();
    }

    @Test
    void targetThatDiesAfterItsVoteRequestsIsReplacedWithoutATimeout() {
        cores.crash(transferUntilVotesAreGranted());
        cores.run(Cores.CONFIG.electionTicksMin() / 4);
        assertTrue(cores.up().stream().anyMatch(core -> core.raft().leads()));
    }

    @Test
    void targetThatIsSilentAfterItsVoteRequestsIsReplacedAfterATimeout() {
        var target = transferUntilVotesAreGranted();
        cores.isolate(target);
        cores.run(2 * Cores.CONFIG.electionTicksMin());
        assertTrue(cores.others(target).stream().anyMatch(core -> core.raft().leads()));
    }

    /// A new link usually hints that an election can succeed now.
    @Test
    void newLinkDoesNotShortenTheWaitForTheTarget() {
        var target = transferUntilVotesAreGranted();
        cores.closeLink(leader, cores.n(2));
        cores.openLinks(leader);
        pause(target);
        expectTargetLeadsInNextTerm();
    }

    @Test
    void clusterHasALeaderAlthoughTheDiskOfTheTargetHangs() {
        var target = cores.n(3);
        target.diskWaits = true;
        leader.handle(new Event.Transfer(target.id));
        cores.run(2 * Cores.CONFIG.electionTicksMin());
        assertTrue(cores.others(target).stream()
                .anyMatch(core -> core.raft().acceptsProposals()));
    }

    private void pause(Core paused) {
        for (int i = 0; i < ALMOST_A_TIMEOUT; i++) {
            cores.others(paused).forEach(Core::tick);
            cores.settle(packet -> packet.to() != paused);
        }
    }

    /// Returns the target. The votes are on their way to it.
    private Core transferUntilVotesAreGranted() {
        leader.handle(new Event.Transfer(cores.n(3).id));
        cores.settle(packet -> !(packet.message() instanceof Message.VoteReply));
        return cores.n(3);
    }

    private void expectTargetLeadsInNextTerm() {
        cores.settle();
        assertEquals(cores.n(3), cores.elect());
        assertEquals(2, cores.n(3).raft().term());
    }

    @Test
    void lateTimeoutNowIsIgnored() {
        leader.handle(new Event.Transfer(cores.n(3).id));
        cores.settle();
        cores.n(2).receive(leader, new Message.TimeoutNow(1));
        assertTrue(cores.wire.isEmpty());
        assertEquals(cores.n(3).id, cores.n(2).raft().leader());
    }

    @Test
    void followerIgnoresATransferRequest() {
        cores.n(2).handle(new Event.Transfer(null));
        assertTrue(cores.wire.isEmpty());
        assertNull(cores.n(2).raft().report(leader.id));
    }

    @Test
    void pendingWritesAreNotLost() {
        leader.propose("a", "b");
        leader.handle(new Event.Transfer(null));
        cores.run(20);
        var next = cores.elect();
        assertTrue(next != leader);
        assertEquals(5, next.applied.size());
        assertEquals(next.applied, leader.applied);
    }

    @Test
    void pendingReadsAreServedByTheNextLeader() {
        cores.isolate(cores.n(2));
        long read = leader.read();
        leader.handle(new Event.Transfer(cores.n(3).id));
        cores.settle();
        cores.run(20);
        assertTrue(cores.n(3).raft().leads());
        assertTrue(leader.mayServe(read));
    }
}
