package org.bellwether.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import org.bellwether.api.LostEntriesException;
import org.junit.jupiter.api.Test;

/// Raft §5.3: the leader replaces different entries of its followers, and sends lost ones again. That includes
/// followers whose disks lost entries that they had acknowledged.
class LogRepairTest {
    private final Cores cores = new Cores(3).link();

    private static Entry entry(long term, long index) {
        return Entry.of(new Position(term, index), Entry.Kind.COMMANDS,
                Core.bytes(new Position(term, index).toString()));
    }

    private static PeerReport report(Core leader, Core follower) {
        return Objects.requireNonNull(leader.raft().report(follower.id));
    }

    /// "The leader … retries AppendEntries RPCs indefinitely" — §5.3
    @Test
    void lostAppendIsSentAgain() {
        var leader = cores.elect(cores.n(1));
        cores.run(20);
        cores.lose(Cores.Packet::isAppend);
        leader.propose("a");
        cores.settle();
        cores.loseNothing();
        cores.run(25);
        for (var core : cores.all)
            assertEquals(3, core.applied.size());
    }

    @Test
    void lostAcknowledgementIsRepeated() {
        var leader = cores.elect(cores.n(1));
        cores.run(20);
        cores.lose(packet -> packet.message() instanceof Message.AppendAck);
        leader.propose("a");
        cores.settle();
        cores.loseNothing();
        cores.run(50);
        for (var core : cores.all)
            assertEquals(3, core.applied.size());
    }

    /// Rounds for reads are much more frequent than the timed heartbeats that detect a loss, and
    /// must not delay them.
    @Test
    void lostAppendIsSentAgainUnderASteadyLoadOfReads() {
        var leader = cores.elect(cores.n(1));
        cores.run(20);
        cores.lose(Cores.Packet::isAppend);
        leader.propose("a");
        cores.settle();
        cores.loseNothing();
        for (int i = 0; i < 50; i++) {
            leader.read();
            cores.run(1);
            leader.read();
            cores.settle();
        }
        assertEquals(3, leader.applied.size());
    }

    /// A round trip may take longer than the heartbeat interval.
    @Test
    void lostAppendIsSentAgainOnASlowLink() {
        var leader = cores.elect(cores.n(1));
        cores.run(20);
        cores.lose(Cores.Packet::isAppend);
        leader.propose("a");
        cores.loseNothing();
        // Every message arrives 35 ticks after it was sent, while heartbeats go out every 10.
        var arriving = new ArrayDeque<List<Cores.Packet>>();
        for (int i = 0; i < 400; i++) {
            for (var core : cores.all)
                core.tick();
            arriving.add(List.copyOf(cores.wire));
            cores.wire.clear();
            if (arriving.size() > 35) arriving.removeFirst().forEach(cores::deliver);
        }
        assertTrue(leader.raft().leads());
        assertEquals(3, leader.applied.size());
    }

    /// With a slow disk and many rounds for reads, the probe is repeated with the timed heartbeats,
    /// not with every reply.
    @Test
    void slowDiskIsNotFloodedWithProbesByReads() {
        var leader = cores.elect(cores.n(1));
        cores.run(20);
        var slow = cores.n(3);
        slow.diskWaits = true;
        cores.closeLink(leader, slow);
        cores.openLinks(leader);
        leader.propose("a");
        cores.settle();
        var appends = new int[1];
        cores.lose(packet -> {
            if (packet.to() == slow && packet.isAppend()) appends[0]++;
            return false;
        });
        for (int i = 0; i < 30; i++) {
            for (int j = 0; j < 10; j++) {
                leader.read();
                cores.settle();
            }
            cores.run(1);
        }
        assertTrue(appends[0] <= 5, "appends in three heartbeats: " + appends[0]);
        slow.diskWaits = false;
        slow.sync();
        cores.run(15);
        assertEquals(leader.applied, slow.applied);
    }

    /// "the leader can decrement nextIndex to bypass all of the conflicting entries in that term; one
    /// AppendEntries RPC will be required for each term with conflicting entries, rather than one RPC per
    /// entry" — §5.3
    @Test
    void leaderSkipsWholeTermsWhenItProbes() {
        var pair = new Cores(3);
        pair.n(1).restartWithTerms(1, 5, 5, 5, 5, 5, 5, 5, 5);
        pair.n(2).restartWithTerms(1, 2, 2, 2, 3, 3, 3, 4, 4);
        pair.n(3).restartWithTerms(1);
        pair.link();
        pair.isolate(pair.n(3));
        var rejects = new int[1];
        pair.lose(packet -> {
            if (packet.message() instanceof Message.AppendReject) rejects[0]++;
            return packet.from() == pair.n(3) || packet.to() == pair.n(3);
        });
        pair.heal();
        var leader = pair.elect(pair.n(1));
        pair.run(20);
        assertEquals(leader.log(), pair.n(2).log());
        assertTrue(rejects[0] <= 4, "rejections: " + rejects[0]);
    }

    /// Figure 7: "When the leader at the top comes to power, it is possible that any of scenarios (a–f) could
    /// occur in follower logs." In the end all are like the leader's.
    @Test
    void figure7_everyScenarioEndsWithTheLeadersLog() {
        var seven = new Cores(7);
        long[][] logs = {{1, 1, 1, 4, 4, 5, 5, 6, 6, 6}, {1, 1, 1, 4, 4, 5, 5, 6, 6}, {1, 1, 1, 4},
                {1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6}, {1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7},
                {1, 1, 1, 4, 4, 4, 4}, {1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3}};
        for (int i = 0; i < 7; i++)
            seven.all.get(i).restartWithTerms(logs[i]);
        for (int i : new int[]{1, 2, 3, 5, 6, 7})
            seven.n(i).restartInTerm(7, null);
        seven.link();
        // (d) led in term 7 and (c) has more than the leader: both would refuse it, the others do not.
        var leader = seven.n(1);
        seven.electAlone(leader);
        assertEquals(8, leader.raft().term());
        seven.run(30);
        for (var core : seven.all) {
            assertEquals(leader.log(), core.log());
            assertEquals(leader.applied, core.applied);
        }
    }

    @Test
    void followerThatLostUnsyncedEntriesGetsThemAgain() {
        var leader = cores.elect(cores.n(1));
        var follower = cores.n(3);
        follower.diskWaits = true;
        leader.propose("a", "b", "c");
        cores.settle();
        cores.crash(follower);
        assertEquals(2, follower.kept.size());
        follower.diskWaits = false;
        cores.restart(follower);
        cores.run(30);
        assertEquals(leader.log(), follower.log());
        assertEquals(leader.applied, follower.applied);
    }

    /// An acknowledgement can become false: the data directory was restored from a copy, or an
    /// unreadable last record was taken for a torn tail.
    @Test
    void followerThatLostAcknowledgedEntriesGetsThemAgain() {
        var leader = cores.elect(cores.n(1));
        for (int i = 0; i < 5; i++) {
            leader.propose("a" + i);
            cores.settle();
        }
        cores.run(10);
        var forgetful = cores.n(2);
        long had = forgetful.keptLast().index();
        assertEquals(had, report(leader, forgetful).matchIndex());
        assertEquals(had, report(leader, forgetful).appliedIndex());
        cores.crash(forgetful);
        forgetful.kept.subList(3, forgetful.kept.size()).clear();
        forgetful.keptCommit = 3;
        cores.restart(forgetful);
        cores.settle();
        assertEquals(had, forgetful.keptLast().index());
        var report = report(leader, forgetful);
        assertEquals(had, report.matchIndex());
        assertEquals(new PeerReport.MissingEntries(3, had), report.missing());
        // The follower counts for a majority again.
        cores.crash(cores.n(3));
        long committed = leader.raft().commitIndex();
        leader.propose("b");
        cores.settle();
        assertEquals(committed + 1, leader.raft().commitIndex());
    }

    /// Two of three nodes have lost a committed entry, and one of them was elected. The third node
    /// does not follow it.
    @Test
    void nodeKeepsCommittedEntriesThatTheLeaderHasLost() {
        var witness = cores.n(1);
        witness.receive(cores.n(2), new Message.Append(2, new Position(0, 1),
                List.of(entry(2, 2), entry(2, 3), entry(2, 4)), 3));
        var all = List.copyOf(witness.kept);
        assertEquals(3, witness.raft().commitIndex());
        var refused = assertThrows(LostEntriesException.class, () -> witness.receive(cores.n(3),
                new Message.Append(4, new Position(0, 1), List.of(entry(4, 2)), 2)));
        assertTrue(refused.toString().contains("has lost entries 2 to 3"), refused::toString);
        assertEquals(all, witness.kept);
    }

    @Test
    void reportShowsTheLowerAppliedIndexOfARestoredFollower() {
        var leader = cores.elect(cores.n(1));
        leader.propose("a");
        cores.settle();
        cores.run(10);
        var forgetful = cores.n(2);
        cores.crash(forgetful);
        forgetful.kept.subList(2, forgetful.kept.size()).clear();
        forgetful.keptCommit = 2;
        cores.restart(forgetful);
        cores.lose(packet -> packet.to() == forgetful && packet.isAppend());
        cores.run(10);
        assertEquals(2, report(leader, forgetful).appliedIndex());
    }

    /// After a restore, the log may end with entries that no majority ever had, while the leader
    /// still counts the follower's newer acknowledgements.
    @Test
    void nodeWithARestoredDirectoryDoesNotCommitItsOldTail() {
        var n1 = cores.n(1);
        var n2 = cores.n(2);
        cores.link().electAlone(n2);
        cores.run(5);
        cores.isolate(n2);
        n2.propose("lost-a", "lost-b", "lost-c");
        cores.elect(n1);
        for (int i = 0; i < 5; i++) {
            n1.propose("kept-" + i);
            cores.settle();
        }
        // A heartbeat takes n2 into the new term before any append arrives.
        cores.heal();
        cores.lose(packet -> packet.to() == n2 && packet.isAppend());
        while (n2.raft().term() < n1.raft().term())
            cores.run(1);
        var copy = n2.copyDisk();
        cores.loseNothing();
        cores.run(30);
        assertEquals(n1.applied, n2.applied);

        cores.crash(n2);
        n2.restoreDisk(copy);
        cores.restart(n2);
        cores.run(30);
        assertEquals(n1.applied, n2.applied);
    }
}
