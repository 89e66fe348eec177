package org.bellwether.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

/// Situations in which a node must wait for a disk, a round trip or a timeout. In each, n1 leads
/// at first.
final class ShortcutScenarios {
    private static final int HEARTBEAT = Cores.CONFIG.heartbeatTicks();
    private static final int TIMEOUT = Cores.CONFIG.electionTicksMin();

    private ShortcutScenarios() {}

    static void laggingFollowerOfStalledLeader(Core.Maker maker) {
        var cores = cluster(5, 0, maker);
        cores.isolate(cores.n(5));
        overfillWindowOfStalledLeader(cores);
        cores.heal();
        cores.run(5 * HEARTBEAT);
        assertEquals(cores.n(1).raft().last(), cores.n(5).raft().last(),
                "a follower waits for the leader's disk");
    }

    static void largeWritesOnStalledLeader(Core.Maker maker) {
        var cores = cluster(3, 0, maker);
        overfillWindowOfStalledLeader(cores);
        assertTrue(appliedUnsyncedBytes(cores.n(1)) <= Cores.CONFIG.windowBytesMax(),
                "applied too many unsynced bytes");
    }

    static void snapshotOnStalledFollower(Core.Maker maker) {
        var cores = cluster(3, 0, maker);
        var stalled = cores.n(3);
        cores.isolate(stalled);
        write(cores, cores.n(1));
        stalled.diskWaits = true;
        stalled.install(cores.n(1).applied);
        int snapshotIndex = stalled.applied.size();
        cores.heal();
        write(cores, cores.n(1));
        cores.run(1);
        assertEquals(snapshotIndex, stalled.applied.size(),
                "applied an entry before the log on disk continued the snapshot");
    }

    static void membershipOnStalledLeader(Core.Maker maker) {
        var cores = cluster(3, 0, maker);
        cores.n(1).diskWaits = true;
        allowLeases(cores);
    }

    static void lostAcknowledgements(Core.Maker maker) {
        var cores = cluster(3, 0, maker);
        cores.lose(packet -> packet.message() instanceof Message.AppendAck);
        long index = write(cores, cores.n(1));
        cores.loseNothing();
        cores.run(TIMEOUT);
        assertEquals(index, cores.n(1).applied.size(), "a write is never committed");
    }

    /// Only the old leader knows that its last write is committed.
    static void replicaReadUnderNewLeader(Core.Maker maker) {
        var cores = cluster(3, 0, maker);
        write(cores, cores.n(1));
        cores.isolate(cores.n(1));
        cores.lose(packet -> packet.message() instanceof Message.AppendAck);
        cores.elect(cores.n(2));
        assertReadIsFresh(cores, cores.n(3), cores.n(3).read());
    }

    static void lateRequestAndReadOnOldLeader(Core.Maker maker) {
        lateRequestAndReadOn(1, maker);
    }

    static void lateRequestAndReadOnLearner(Core.Maker maker) {
        lateRequestAndReadOn(4, maker);
    }

    private static void lateRequestAndReadOn(int reader, Core.Maker maker) {
        var cores = cluster(3, 1, maker);
        var request = replaceLeaderDuringRequest(cores);
        long read = cores.n(reader).read();
        cores.settle();
        cores.deliver(request);
        assertReadIsFresh(cores, cores.n(reader), read);
    }

    static void lateRequestAndLease(Core.Maker maker) {
        var cores = cluster(3, 0, maker);
        var old = cores.n(1);
        allowLeases(cores);
        var request = replaceLeaderDuringRequest(cores);
        long expired = old.raft().leaseRound();
        old.tick(HEARTBEAT);
        cores.deliver(request);
        assertEquals(expired, old.raft().leaseRound(), "a replaced leader renewed its lease");
    }

    /// The only copy of an entry is on n2, and the other two elect a leader.
    static void leaderLosesSentEntry(Core.Maker maker) {
        var cores = cluster(3, 0, maker);
        var leader = cores.n(1);
        leader.diskWaits = true;
        cores.isolate(cores.n(3));
        write(cores, leader);
        cores.crash(leader);
        cores.heal();
        cores.isolate(cores.n(2));
        leader.diskWaits = false;
        cores.restart(leader);
        cores.electAlone(leader);
    }

    static void punctualLeaseHolderFallsSilent(Core.Maker maker) {
        var cores = cluster(3, 0, maker);
        allowLeases(cores);
        cores.run(11 * TIMEOUT);
        cores.isolate(cores.n(1));
        cores.run(TIMEOUT - HEARTBEAT - 1);
        assertTrue(cores.n(1).raft().leaseRound() > 0);
        for (var other : cores.others(cores.n(1)))
            assertFalse(other.raft().leads(), "a leader was elected during a lease");
    }

    private static Cores cluster(int voters, int learners, Core.Maker maker) {
        var cores = new Cores(voters, learners, Cores.CONFIG, maker).link();
        cores.elect(cores.n(1));
        cores.run(2 * HEARTBEAT);
        return cores;
    }

    /// Returns the index of the new entry.
    private static long write(Cores cores, Core leader) {
        leader.propose("a");
        cores.settle();
        return leader.raft().last().index();
    }

    private static void allowLeases(Cores cores) {
        var leader = cores.n(1);
        leader.handle(new Event.Reconfigure(leader.raft().membership().withLeaseReads(true)));
        cores.run(2 * HEARTBEAT);
    }

    private static void overfillWindowOfStalledLeader(Cores cores) {
        var half = "-".repeat(Cores.CONFIG.windowBytesMax() / 2);
        cores.n(1).diskWaits = true;
        cores.n(1).propose(half, half, half);
        cores.settle();
    }

    private static long appliedUnsyncedBytes(Core core) {
        return core.applied.stream().skip(core.keptLast().index()).mapToLong(Entry::bytes).sum();
    }

    /// While n1 is frozen, n2 takes over and writes.
    ///
    /// @return a request for a read index that n2 sent to n1 before
    private static Cores.Packet replaceLeaderDuringRequest(Cores cores) {
        cores.n(2).read();
        var request = cores.wire.removeLast();
        cores.split(List.of(cores.n(2), cores.n(3)));
        cores.n(3).tick(TIMEOUT);
        cores.electAlone(cores.n(2));
        write(cores, cores.n(2));
        return request;
    }

    private static void assertReadIsFresh(Cores cores, Core reader, long read) {
        int committed = cores.rules.committed().size();
        cores.settle();
        assertFalse(reader.mayServe(read) && reader.applied.size() < committed,
                "a read misses a committed write");
    }
}
