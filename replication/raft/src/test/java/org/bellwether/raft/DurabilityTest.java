package org.bellwether.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// "Updated on stable storage before responding to RPCs" — Raft, figure 2: a node promises only
/// what its disk has synced. ([Rules] check this after every event of every other test as well.)
class DurabilityTest {
    private final Cores cores = new Cores(3).link();

    private static Entry entry(long term, long index) {
        return Entry.of(new Position(term, index), Entry.Kind.COMMANDS,
                Core.bytes(new Position(term, index).toString()));
    }

    private static Message.Append append(long term, Position previous, Entry... entries) {
        return new Message.Append(term, previous, List.of(entries), 1);
    }

    @Test
    void voteLeavesWhenItIsSynced() {
        var voter = cores.n(1);
        voter.diskWaits = true;
        voter.receive(cores.n(2),
                new Message.VoteRequest(3, Message.VoteKind.VOTE, voter.raft().last()));
        assertTrue(cores.wire.isEmpty());
        voter.sync();
        assertEquals(new Ballot(3, cores.n(2).id), voter.keptBallot);
        assertEquals(new Message.VoteReply(3, Message.VoteKind.VOTE, true),
                cores.wire.getFirst().message());
    }

    @Test
    void refusalLeavesAtOnce() {
        var voter = cores.n(1);
        voter.restartWithTerms(2, 2);
        voter.diskWaits = true;
        voter.receive(cores.n(2), new Message.VoteRequest(3, Message.VoteKind.VOTE, Position.NONE));
        assertFalse(((Message.VoteReply) cores.wire.getFirst().message()).granted());
        assertFalse(voter.isDiskIdle());
    }

    @Test
    void voteRequestsLeaveWhenTheOwnVoteIsSynced() {
        var candidate = cores.n(1);
        candidate.diskWaits = true;
        candidate.tick(1);
        cores.settle();
        assertEquals(new Ballot(1, candidate.id), candidate.raft().ballot());
        assertTrue(cores.wire.isEmpty());
        assertEquals(Ballot.INITIAL, cores.n(2).raft().ballot());
        candidate.sync();
        assertEquals(2, cores.wire.size());
    }

    /// Another vote may arrive before the candidate's own disk has answered, for example after a
    /// repeated request.
    @Test
    void ownVoteCountsOnlyWhenItIsSynced() {
        var candidate = cores.n(1);
        candidate.diskWaits = true;
        candidate.tick(1);
        cores.settle();
        candidate.receive(cores.n(2), new Message.VoteReply(1, Message.VoteKind.VOTE, true));
        assertFalse(candidate.raft().leads());
        candidate.sync();
        assertTrue(candidate.raft().leads());
    }

    @Test
    void acknowledgementLeavesWhenItsEntriesAreSynced() {
        var follower = cores.n(1);
        follower.diskWaits = true;
        follower.receive(cores.n(2), append(1, new Position(0, 1), entry(1, 2)));
        follower.receive(cores.n(2), append(1, new Position(1, 2), entry(1, 3)));
        assertTrue(cores.wire.isEmpty());
        follower.syncGroups(1);
        assertEquals(List.of(new Message.AppendAck(1, new Position(1, 2))),
                cores.wire.stream().map(Cores.Packet::message).toList());
        follower.sync();
        assertEquals(new Message.AppendAck(1, new Position(1, 3)),
                cores.wire.getLast().message());
    }

    /// The repeated append has nothing to write, but the entries that it acknowledges are still on
    /// their way to the disk.
    @Test
    void repeatedAppendIsNotAcknowledgedBeforeTheFirst() {
        var follower = cores.n(1);
        follower.diskWaits = true;
        var append = append(1, new Position(0, 1), entry(1, 2));
        follower.receive(cores.n(2), append);
        var again = follower.receive(cores.n(2), append);
        assertNull(again.persist());
        assertTrue(cores.wire.isEmpty());
        follower.sync();
        assertEquals(2, cores.wire.size());
    }

    @Test
    void leaderCountsItsOwnCopyOnlyWhenItIsSynced() {
        var leader = cores.elect(cores.n(1));
        leader.diskWaits = true;
        cores.isolate(cores.n(3));
        leader.propose("a");
        cores.settle();
        assertEquals(2, leader.raft().commitIndex(), "only one of three has synced it");
        leader.sync();
        assertEquals(3, leader.raft().commitIndex());
    }

    /// Both followers have synced the entry, so it is committed whatever the leader's disk has.
    @Test
    void committedEntryIsAppliedBeforeItIsSyncedHere() {
        var leader = cores.elect(cores.n(1));
        leader.diskWaits = true;
        leader.propose("a");
        cores.settle();
        assertEquals(3, leader.raft().commitIndex());
        assertEquals(3, leader.applied.size());
        assertEquals(2, leader.raft().appliedAndSyncedIndex());
        leader.sync();
        assertEquals(3, leader.raft().appliedAndSyncedIndex());
    }

    @Test
    void unsyncedEntriesStayInMemory_andWaitForTheDiskAtTheLimit() {
        var leader = cores.elect(cores.n(1));
        leader.diskWaits = true;
        var half = "-".repeat(leader.config.windowBytesMax() / 2);
        for (int round = 0; round < 2; round++) {
            int before = leader.applied.size();
            leader.propose(half, half, half);
            cores.settle();
            assertEquals(before + 3, leader.raft().commitIndex());
            assertEquals(before + 2, leader.applied.size());
            assertTrue(leader.raft().log.inMemory(before + 1));
            leader.sync();
            assertEquals(before + 3, leader.applied.size());
        }
    }

    @Test
    void membershipAndLaterEntriesWaitForTheSync() {
        var leader = cores.elect(cores.n(1));
        leader.diskWaits = true;
        leader.handle(new Event.Reconfigure(leader.raft().membership()));
        leader.propose("a");
        cores.settle();
        assertEquals(4, leader.raft().commitIndex());
        assertEquals(2, leader.applied.size());
        leader.syncGroups(1);
        assertEquals(4, leader.applied.size());
    }

    @Test
    void soleVoterCommitsWhenItsDiskHasSynced() {
        var alone = new Cores(1).n(1);
        alone.tick();
        alone.diskWaits = true;
        alone.propose("a");
        assertEquals(2, alone.raft().commitIndex());
        alone.sync();
        assertEquals(3, alone.raft().commitIndex());
    }

    /// Reads continue, for example while a full disk takes no entries.
    @Test
    void soleVoterLeadsWhileItsDiskHangs() {
        var alone = new Cores(1).n(1);
        alone.tick();
        alone.diskWaits = true;
        alone.propose("a");
        alone.tick(1_000);
        assertTrue(alone.raft().leads());
        assertEquals(2, alone.raft().commitIndex());
    }

    @Test
    void ballotTruncationAndEntriesAreOneGroup() {
        var follower = cores.n(1);
        follower.restartWithTerms(1, 1);
        var group = follower.receive(cores.n(2), append(4, new Position(1, 2), entry(4, 3)))
                .persist();
        assertNotNull(group);
        assertEquals(new Ballot(4, null), group.ballot());
        assertEquals(3, group.truncateFrom());
        assertEquals(List.of(entry(4, 3)), group.entries());
    }

    /// The synced entries were truncated later, so the sync proves nothing about the entries that
    /// replace them.
    @Test
    void syncOfTruncatedEntriesDoesNotCount() {
        var follower = cores.n(1);
        follower.diskWaits = true;
        follower.receive(cores.n(2), append(2, new Position(0, 1), entry(2, 2), entry(2, 3)));
        follower.receive(cores.n(3),
                new Message.Append(3, new Position(0, 1), List.of(entry(3, 2), entry(3, 3)), 3));
        assertEquals(3, follower.raft().commitIndex());
        follower.syncGroups(1);
        assertEquals(1, follower.raft().appliedAndSyncedIndex());
        follower.sync();
        assertEquals(3, follower.raft().appliedAndSyncedIndex());
    }

    /// The same entries were truncated and came back. The first copy is synced, but its truncation
    /// and the second copy are still on their way to the disk.
    @Test
    void syncOfAnEarlierCopyDoesNotCount() {
        var follower = cores.n(1);
        follower.diskWaits = true;
        var first = append(2, new Position(0, 1), entry(2, 2), entry(2, 3));
        follower.receive(cores.n(2), first);
        follower.receive(cores.n(3), append(3, new Position(0, 1), entry(3, 2)));
        follower.receive(cores.n(2), new Message.Append(4, new Position(0, 1), first.entries(), 3));
        assertEquals(new Position(2, 3), follower.raft().last());
        assertEquals(3, follower.raft().commitIndex());
        follower.syncGroups(1);
        assertEquals(1, follower.raft().appliedAndSyncedIndex(),
                "a crash now may leave 3.2 at the end");
        follower.syncGroups(1);
        assertEquals(1, follower.raft().appliedAndSyncedIndex());
        follower.sync();
        assertEquals(3, follower.raft().appliedAndSyncedIndex());
    }

    /// The same, but a snapshot removed the first copy.
    @Test
    void syncOfAnEntryBeforeASnapshotDoesNotCount() {
        var five = new Cores(5);
        var follower = five.n(2);
        follower.restartWithTerms(1);
        follower.diskWaits = true;
        follower.receive(five.n(3), append(2, new Position(1, 2), entry(2, 3), entry(2, 4)));
        // A candidate with a shorter log makes the follower adopt term 3.
        follower.receive(five.n(1),
                new Message.VoteRequest(3, Message.VoteKind.TRANSFER, new Position(1, 2)));
        var reportedLate = Objects.requireNonNull(follower.syncSilently(9));
        follower.receive(five.n(1), append(3, new Position(1, 2), entry(3, 3)));
        follower.receive(five.n(3), new Message.SnapshotOffer(4, new Position(2, 3)));
        follower.install(
                List.of(Cores.membership(5, 0).bootstrapEntry(), entry(1, 2), entry(2, 3)));
        follower.receive(five.n(3),
                new Message.Append(4, new Position(2, 3), List.of(entry(2, 4)), 5));
        follower.handle(new Event.DiskSynced(reportedLate));
        assertEquals(3, follower.raft().syncedIndex());
        assertEquals(3, follower.raft().appliedIndex());
        follower.sync();
        assertEquals(4, follower.raft().appliedIndex());
    }

    /// The commit index of a group must be that of an entry in the group or before it.
    @Test
    void commitIndexOnDiskIsNeverAfterTheLog() {
        var leader = cores.elect(cores.n(1));
        cores.run(20);
        for (var core : cores.all) {
            core.watcher = core.watcher.andThen(effects -> {
                var persist = effects.persist();
                assertTrue(persist == null
                        || persist.commitIndex() <= core.raft().last().index());
            });
        }
        leader.propose("a", "b");
        cores.settle();
        leader.propose("c");
        cores.settle();
        assertTrue(cores.n(2).keptCommit >= 4);
    }

    /// It applies the other entries when a leader tells that they are committed.
    @Test
    void restartedNodeAppliesOnlyCommittedEntries() {
        var leader = cores.elect(cores.n(1));
        leader.propose("a");
        cores.settle();
        for (var core : cores.all)
            cores.crash(core);
        for (var core : cores.all)
            cores.restart(core);
        for (var core : cores.all) {
            assertEquals(core.keptCommit, core.applied.size());
            assertTrue(core.applied.size() < core.kept.size());
        }
        cores.elect();
        cores.run(20);
        for (var core : cores.all)
            assertEquals(4, core.applied.size());
    }
}
