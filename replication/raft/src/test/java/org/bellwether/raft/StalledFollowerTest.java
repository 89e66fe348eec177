package org.bellwether.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A follower whose disk has stalled keeps receiving entries and commit indexes.
class StalledFollowerTest {
    private static final int HEARTBEAT = Cores.CONFIG.heartbeatTicks();

    private final Cores cores = new Cores(3).link();
    private final Core leader = cores.elect(cores.n(1));
    private final Core stalled = cores.n(3);

    @BeforeEach
    void stall() {
        cores.run(2 * HEARTBEAT);
        stalled.diskWaits = true;
    }

    private void write(int count, String text) {
        for (int i = 0; i < count; i++) {
            leader.propose(text);
            cores.run(1);
        }
    }

    private long match() {
        return ((Leader) leader.raft().role()).matchOf(stalled.id);
    }

    private void assertKeepsUp(Core follower, Core with) {
        for (int i = 0; i < 10 * HEARTBEAT; i++) {
            with.propose("a");
            cores.settle();
            cores.run(1);
            assertEquals(with.raft().last().index(), follower.raft().commitIndex());
        }
    }

    @Test
    void followerLearnsEachCommitWithinATick() {
        assertKeepsUp(stalled, leader);
    }

    @Test
    void formerLeaderKeepsUpWithoutAcknowledgingTheFirstProbe() {
        stalled.diskWaits = false;
        leader.diskWaits = true;
        leader.propose("a");
        var next = cores.elect(cores.n(2));
        cores.run(HEARTBEAT);
        assertKeepsUp(leader, next);
    }

    @Test
    void followerKeepsUpAfterItsLinkWasClosed() {
        write(30, "a");
        cores.closeLink(leader, stalled);
        cores.openLinks(stalled);
        cores.run(HEARTBEAT);
        assertKeepsUp(stalled, leader);
    }

    @Test
    void receivedEntriesDoNotCountForACommit() {
        long committed = leader.raft().commitIndex();
        cores.n(2).diskWaits = true;
        write(50, "a");
        assertEquals(leader.raft().last(), stalled.raft().last());
        assertEquals(committed, leader.raft().commitIndex());
    }

    @Test
    void unacknowledgedBytesAreLimitedAcrossClosedLinks() {
        int entryBytes = 4096;
        for (int i = 0; i < 10; i++) {
            write(30, "a".repeat(entryBytes));
            cores.closeLink(leader, stalled);
            cores.openLinks(stalled);
        }
        long bytes = (stalled.raft().last().index() - match()) * entryBytes;
        // The last append may exceed the limit, and a probe may follow it.
        assertTrue(
                bytes <= (Cores.CONFIG.appendsInFlightMax() + 2L) * Cores.CONFIG.appendBytesMax());
        stalled.diskWaits = false;
        stalled.sync();
        cores.run(HEARTBEAT);
        assertEquals(leader.applied, stalled.applied);
    }

    @Test
    void lostAcknowledgementsAreRepeated() {
        write(50, "a");
        cores.lose(packet -> packet.message() instanceof Message.AppendAck);
        stalled.sync();
        cores.loseNothing();
        cores.run(4 * HEARTBEAT);
        assertEquals(leader.raft().last().index(), match());
    }

    @Test
    void receivedEntriesAreSentAgainAfterAPowerLoss() {
        write(50, "a");
        cores.crash(stalled);
        stalled.diskWaits = false;
        cores.restart(stalled);
        cores.run(HEARTBEAT);
        assertEquals(leader.applied, stalled.applied);
    }

    @Test
    void restartedFollowerLearnsTheCommitAlthoughItsProbeWasLost() {
        stalled.diskWaits = false;
        write(1, "a");
        cores.run(HEARTBEAT);
        cores.crash(stalled);
        cores.restart(stalled);
        cores.wire.removeIf(Cores.Packet::isAppend);
        cores.run(2 * HEARTBEAT);
        assertEquals(leader.applied, stalled.applied);
    }

    @Test
    void entriesOfAnInstalledSnapshotAreNotSentAgain() {
        cores.crash(stalled);
        write(30, "a");
        leader.compact(10);
        stalled.diskWaits = false;
        cores.restart(stalled);
        cores.crash(cores.n(2));
        cores.run(HEARTBEAT);
        stalled.install(leader.applied);
        leader.read();
        cores.settle(packet -> !(packet.message() instanceof Message.Append append)
                || append.entries().isEmpty());
        assertEquals(0, cores.wire.stream().filter(packet -> packet.to() == stalled).count());
        cores.run(2 * HEARTBEAT);
        assertEquals(leader.raft().last().index(), match());
    }

    @Test
    void postponedAppendsHoldTheLeaderBackAndCommitOnArrival() {
        for (int i = 0; i < 20; i++) {
            leader.propose("a");
            cores.settle(packet -> packet.to() != stalled || !packet.isAppend());
        }
        leader.handle(new Event.Announce(leader.raft().commitIndex()));
        cores.settle(packet -> !packet.isAppend());
        assertEquals(Cores.CONFIG.appendsInFlightMax(), cores.wire.size());
        cores.exchange();
        assertEquals(stalled.raft().last().index(), stalled.raft().commitIndex());
    }
}
