package org.bellwether.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// How much a leader accepts, sends ahead, and reads from disk for a follower that is far behind.
class ReplicationLimitsTest {
    /// Little memory and small appends.
    private static final RaftConfig SMALL = new RaftConfig(10, 100, 5, 1 << 20, 16, 16, 2);

    private final Cores cores = new Cores(3).link();

    private long appendsTo(Core to) {
        return cores.wire.stream().filter(packet -> packet.to() == to && packet.isAppend()).count();
    }

    @Test
    void leaderSendsAheadUpToTheLimit() {
        var leader = cores.elect(cores.n(1));
        cores.run(20);
        for (int i = 0; i < 10; i++)
            leader.propose("a" + i);
        assertEquals(Cores.CONFIG.appendsInFlightMax(),
                appendsTo(cores.n(2)));
        cores.settle();
        cores.run(1);
        assertEquals(12, cores.n(2).applied.size());
    }

    @Test
    void leaderProbesWithOneAppendAtATime() {
        var leader = cores.elect(cores.n(1));
        cores.isolate(cores.n(3));
        cores.closeLink(leader, cores.n(3));
        cores.heal();
        cores.openLinks(leader);
        for (int i = 0; i < 10; i++)
            leader.propose("a" + i);
        assertEquals(1, appendsTo(cores.n(3)));
    }

    @Test
    void appendStaysWithinItsLimitButHasAtLeastOneEntry() {
        var small = new Cores(3, 0, SMALL, Core.Maker.HONEST).link();
        var leader = small.elect(small.n(1));
        small.isolate(small.n(3));
        leader.propose("12345678", "12345678", "12345678", "a payload of more than sixteen bytes",
                "x");
        small.settle();
        small.heal();
        var sizes = new ArrayList<Integer>();
        small.lose(packet -> {
            if (packet.to() == small.n(3) && packet.message() instanceof Message.Append append
                    && !append.entries().isEmpty())
                sizes.add(append.entries().size());
            return false;
        });
        small.run(40);
        assertEquals(leader.applied, small.n(3).applied);
        assertEquals(List.of(2, 1, 1, 1), sizes);
    }

    @Test
    void leaderTakesNoProposalsAboveTheLimit() {
        var bounded = new Cores(3, 0, new RaftConfig(10, 100, 5, 10, 1 << 20, 1 << 16, 4),
                Core.Maker.HONEST).link();
        var leader = bounded.elect(bounded.n(1));
        bounded.lose(Cores.Packet::isAppend);
        assertTrue(leader.raft().acceptsProposals());
        leader.propose("0123456789");
        assertTrue(!leader.raft().acceptsProposals());
        bounded.loseNothing();
        bounded.run(30);
        assertTrue(leader.raft().acceptsProposals());
    }

    private static Cores farBehind() {
        var small = new Cores(3, 0, SMALL, Core.Maker.HONEST).link();
        var leader = small.elect(small.n(1));
        small.isolate(small.n(3));
        for (int i = 0; i < 20; i++) {
            leader.propose("value " + i);
            small.settle();
        }
        return small;
    }

    @Test
    void entriesForASlowFollowerAreReadFromDisk() {
        var small = farBehind();
        var leader = small.n(1);
        leader.diskWaits = true;
        small.heal();
        small.run(15);
        assertEquals(1, leader.unread().size(), "one fetch under way per follower");
        leader.readOne();
        leader.diskWaits = false;
        leader.sync();
        small.settle();
        leader.readAll();
        small.run(20);
        assertEquals(leader.applied, small.n(3).applied);
    }

    @Test
    void slowFollowerCatchesUpDuringWrites() {
        var small = farBehind();
        var leader = small.n(1);
        small.heal();
        for (int i = 0; i < 30; i++) {
            leader.propose("more " + i);
            small.run(1);
        }
        small.run(20);
        assertEquals(52, leader.applied.size());
        assertEquals(leader.applied, small.n(3).applied);
    }

    @Test
    void fetchOfAnEarlierLeadershipIsDropped() {
        var small = farBehind();
        var old = small.n(1);
        old.diskWaits = true;
        small.heal();
        small.run(15);
        assertEquals(1, old.unread().size());
        old.receive(small.n(2), new Message.HeartbeatReply(9, 0, old.raft().last(), 1));
        small.wire.clear();
        old.readOne();
        assertTrue(small.wire.stream().noneMatch(Cores.Packet::isAppend));
        old.diskWaits = false;
        old.sync();
        small.run(600);
        for (var core : small.all)
            assertEquals(small.n(1).applied, core.applied);
    }

    @Test
    void fetchThatTheFollowerDoesNotNeedIsDropped() {
        var small = farBehind();
        var leader = small.n(1);
        leader.diskWaits = true;
        small.heal();
        small.run(15);
        // Meanwhile the follower got the entries from a late append.
        leader.receive(small.n(3), new Message.AppendAck(1, new Position(1, 10)));
        small.wire.clear();
        leader.readOne();
        assertTrue(small.wire.stream().noneMatch(Cores.Packet::isAppend),
                "these are too old by now");
        assertEquals(11, leader.unread().getFirst().fromIndex());
    }
}
