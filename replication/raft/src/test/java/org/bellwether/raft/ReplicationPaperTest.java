package org.bellwether.raft;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Raft §5.3: the leader replicates its log, and figure 2: a follower checks what it receives.
class ReplicationPaperTest {
    private final Cores cores = new Cores(3).link();

    private static Entry entry(long term, long index) {
        return Entry.of(new Position(term, index), Entry.Kind.COMMANDS,
                Core.bytes(new Position(term, index).toString()));
    }

    private List<Message> sentTo(Core to) {
        return cores.wire.stream().filter(packet -> packet.to() == to).map(Cores.Packet::message)
                .toList();
    }

    /// "The leader appends the command to its log as a new entry, then issues AppendEntries RPCs in parallel to
    /// each of the other servers" — §5.3
    @Test
    void proposalIsAppendedAndSentToAllNodesAtOnce() {
        var leader = cores.elect(cores.n(1));
        leader.diskWaits = true;
        leader.propose("a");
        assertEquals(new Position(1, 3), leader.raft().last());
        for (var other : cores.others(leader)) {
            var append = (Message.Append) sentTo(other).getFirst();
            assertEquals(new Position(1, 2), append.previous());
            assertEquals(new Position(1, 3), append.last());
            assertArrayEquals(Core.bytes("a"), append.entries().getFirst().payload());
        }
    }

    @Test
    void everyPayloadBecomesOneEntryInOrder() {
        var leader = cores.elect(cores.n(1));
        leader.handle(
                new Event.Propose(List.of(Core.bytes("a"), Core.bytes("b"), Core.bytes("c"))));
        assertEquals(new Position(1, 5), leader.raft().last());
        cores.settle();
        cores.run(1);
        for (var core : cores.all) {
            var texts = core.applied.subList(2, 5).stream()
                    .map(entry -> new String(entry.payload(),
                            StandardCharsets.UTF_8))
                    .toList();
            assertEquals(List.of("a", "b", "c"), texts);
        }
    }

    /// "A log entry is committed once the leader that created the entry has replicated it on a majority of
    /// the servers" — §5.3
    @Test
    void entryIsCommittedOnlyWhenAMajorityHasIt() {
        var five = new Cores(5).link();
        var leader = five.elect(five.n(1));
        five.run(20);
        leader.propose("a");
        five.settle(Cores.Packet::isAppend);
        long before = leader.raft().commitIndex();
        assertTrue(five.deliverFirst(packet -> packet.from() == five.n(2)));
        assertEquals(before, leader.raft().commitIndex(), "two of five");
        assertTrue(five.deliverFirst(packet -> packet.from() == five.n(3)));
        assertEquals(before + 1, leader.raft().commitIndex(), "three of five");
    }

    /// "it includes that index in future AppendEntries RPCs … so that the other servers eventually find
    /// out. Once a follower learns that a log entry is committed, it applies the entry" — §5.3
    @Test
    void followersLearnTheCommitIndexWithTheNextAppendOrTick() {
        var leader = cores.elect(cores.n(1));
        leader.propose("a");
        cores.settle();
        assertEquals(3, leader.applied.size());
        leader.propose("b");
        cores.settle(Cores.Packet::isAppend);
        assertEquals(3, cores.n(2).applied.size());
        cores.settle();
        leader.tick();
        cores.settle(packet -> packet.message() instanceof Message.Committed);
        for (var core : cores.all)
            assertEquals(4, core.applied.size());
    }

    @Test
    void announceTellsFollowersTheCommitIndexWithoutATick() {
        var leader = cores.elect(cores.n(1));
        leader.propose("a");
        cores.settle();
        assertTrue(leader.raft().hasUnannouncedCommit());
        long first = leader.raft().commitIndex();
        leader.propose("b");
        cores.settle(Cores.Packet::isAppend);
        assertFalse(leader.raft().hasUnannouncedCommit(), "the append carried it");
        cores.settle();
        assertTrue(leader.raft().hasUnannouncedCommit());
        assertEquals(List.of(), leader.handle(new Event.Announce(first)).sendNow(),
                "they know it already");
        leader.handle(new Event.Announce(leader.raft().commitIndex()));
        assertFalse(leader.raft().hasUnannouncedCommit());
        cores.settle();
        for (var core : cores.all)
            assertEquals(4, core.applied.size());
        assertEquals(List.of(), leader.handle(new Event.Announce(Long.MAX_VALUE)).sendNow());
    }

    /// "A leader never overwrites or deletes entries in its log; it only appends new entries" — figure 3
    @Test
    void leaderNeverTruncatesItsLog() {
        cores.n(1).restartWithTerms(2, 2);
        cores.n(3).restartWithTerms(1, 1, 1, 1, 1);
        var leader = cores.elect(cores.n(1));
        leader.watcher = leader.watcher.andThen(effects -> {
            var persist = effects.persist();
            assertTrue(persist == null || persist.truncateFrom() == 0);
        });
        leader.propose("a", "b");
        cores.run(30);
        assertEquals(leader.log(), cores.n(3).log());
    }

    @Test
    void proposalToAFollowerIsABug() {
        assertThrows(IllegalStateException.class, () -> cores.n(1).propose("a"));
    }

    /// "If the follower does not find an entry in its log with the same index and term, then it refuses the
    /// new entries." — §5.3
    @Test
    void followerRejectsEntriesThatDoNotContinueItsLog() {
        var follower = cores.n(1);
        follower.restartWithTerms(1, 1);
        var missing = new Message.Append(2, new Position(1, 5), List.of(entry(2, 6)), 9);
        follower.receive(cores.n(2), missing);
        var other = new Message.Append(2, new Position(2, 3), List.of(entry(2, 4)), 9);
        follower.receive(cores.n(2), other);
        assertEquals(new Position(1, 3), follower.raft().last());
        assertEquals(1, follower.raft().commitIndex());
        assertEquals(List.of(
                new Message.AppendReject(2, new Position(1, 5), new Position(1, 3)),
                new Message.AppendReject(2, new Position(2, 3), new Position(1, 3))),
                sentTo(cores.n(2)));
    }

    /// "If an existing entry conflicts with a new one (same index but different terms), delete the existing
    /// entry and all that follow it" — figure 2
    @Test
    void conflictingEntriesAreReplaced() {
        var follower = cores.n(1);
        follower.restartWithTerms(1, 1, 1, 1);
        follower.receive(cores.n(2),
                new Message.Append(2, new Position(1, 2), List.of(entry(1, 3), entry(2, 4)), 1));
        assertEquals(List.of(new Position(0, 1), new Position(1, 2), new Position(1, 3),
                new Position(2, 4)), follower.log());
        assertEquals(follower.log(), follower.kept.stream().map(Entry::position).toList());
    }

    /// "if a follower receives an AppendEntries request that includes log entries already present in its log,
    /// it ignores those entries" — §5.5
    @Test
    void lateShorterAppendTruncatesNothing() {
        var follower = cores.n(1);
        var all = List.of(entry(2, 2), entry(2, 3), entry(2, 4));
        follower.receive(cores.n(2), new Message.Append(2, new Position(0, 1), all, 1));
        follower.receive(cores.n(2),
                new Message.Append(2, new Position(0, 1), all.subList(0, 1), 1));
        assertEquals(new Position(2, 4), follower.raft().last());
        assertEquals(new Message.AppendAck(2, new Position(2, 2)),
                sentTo(cores.n(2)).getLast());
    }

    /// "If leaderCommit > commitIndex, set commitIndex = min(leaderCommit, index of last new
    /// entry)" — figure 2. Later entries in the follower's log may come from another leader.
    @Test
    void appendCommitsNoEntryAfterItsOwn() {
        var follower = cores.n(1);
        follower.restartWithTerms(1, 1, 1, 1);
        follower.receive(cores.n(2), new Message.Append(2, new Position(1, 2), List.of(), 4));
        assertEquals(2, follower.raft().commitIndex());
        follower.receive(cores.n(2), new Message.Committed(2, new Position(2, 4)));
        assertEquals(2, follower.raft().commitIndex(), "it holds another entry there");
        follower.receive(cores.n(2), new Message.Committed(2, new Position(2, 40)));
        assertEquals(2, follower.raft().commitIndex(), "it holds nothing there");
        follower.receive(cores.n(2), new Message.Committed(2, new Position(1, 3)));
        assertEquals(3, follower.raft().commitIndex());
    }

    @Test
    void heartbeatCommitsOnlyEntriesThatMatchTheLeadersLog() {
        var follower = cores.n(1);
        follower.restartWithTerms(1, 1);
        follower.receive(cores.n(2), new Message.Heartbeat(1, 1, 9));
        assertEquals(1, follower.raft().commitIndex());
        follower.receive(cores.n(2), new Message.Append(1, new Position(1, 2), List.of(), 1));
        follower.receive(cores.n(2), new Message.Heartbeat(1, 2, 9));
        assertEquals(2, follower.raft().commitIndex());
    }

    /// So a follower with a different log commits nothing.
    @Test
    void heartbeatNamesOnlyEntriesThatTheFollowerHasAcknowledged() {
        var leader = cores.elect(cores.n(1));
        cores.lose(packet -> packet.to() == cores.n(3) && packet.isAppend());
        leader.propose("a", "b");
        cores.run(30);
        assertEquals(4, leader.raft().commitIndex());
        assertEquals(2, cores.n(3).raft().commitIndex());
    }

    /// Committed entries never change (figure 3, State Machine Safety).
    @Test
    void truncatingCommittedEntriesStopsTheNode() {
        var follower = cores.n(1);
        follower.restartWithTerms(1, 1);
        follower.receive(cores.n(2), new Message.Append(1, new Position(1, 3), List.of(), 3));
        var bad = new Message.Append(2, new Position(1, 2), List.of(entry(2, 3)), 1);
        assertThrows(IllegalStateException.class, () -> follower.receive(cores.n(2), bad));
    }

    @Test
    void twoLeadersInOneTermStopTheNode() {
        var follower = cores.n(1);
        follower.receive(cores.n(2), new Message.Heartbeat(1, 1, 1));
        assertThrows(IllegalStateException.class,
                () -> follower.receive(cores.n(3), new Message.Heartbeat(1, 1, 1)));
    }
}
