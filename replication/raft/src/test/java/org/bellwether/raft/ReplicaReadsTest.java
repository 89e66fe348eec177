package org.bellwether.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/// A replica's read needs no heartbeat round if the replica and the leader are a majority.
class ReplicaReadsTest {
    private static Cores cluster(int voters, int learners) {
        var cores = new Cores(voters, learners, Cores.CONFIG, Core.Maker.HONEST).link();
        cores.elect(cores.n(1));
        cores.run(20);
        cores.lose(packet -> packet.message() instanceof Message.Heartbeat || packet.isAppend());
        return cores;
    }

    private static boolean readsInOneRoundTrip(Cores cores, int replica) {
        long read = cores.n(replica).read();
        cores.exchange();
        cores.exchange();
        return cores.n(replica).mayServe(read);
    }

    @Test
    void onlyAMajorityOfVotersSavesTheRound() {
        assertTrue(readsInOneRoundTrip(cluster(3, 1), 2));
        assertFalse(readsInOneRoundTrip(cluster(3, 1), 4));
        assertFalse(readsInOneRoundTrip(cluster(4, 0), 2));
    }

    @Test
    void uncommittedMembershipDecides() {
        var growing = cluster(3, 1);
        growing.n(1).handle(new Event.Reconfigure(Cores.membership(4, 0)));
        assertFalse(readsInOneRoundTrip(growing, 2));

        var shrinking = cluster(3, 0);
        shrinking.n(1).handle(new Event.Reconfigure(Cores.membership(2, 1)));
        assertFalse(readsInOneRoundTrip(shrinking, 3));
    }

    @Test
    void requestConfirmsNoReadOfAnotherNode() {
        var cores = cluster(3, 1);
        long onLeader = cores.n(1).read();
        long onLearner = cores.n(4).read();
        assertTrue(readsInOneRoundTrip(cores, 2));
        assertFalse(cores.n(1).mayServe(onLeader));
        assertFalse(cores.n(4).mayServe(onLearner));
    }

    @Test
    void requestOfAnOlderTermWaitsForARound() {
        var cores = cluster(3, 0);
        cores.n(1).receive(cores.n(2), new Message.ReadRequest(0, 1));
        assertEquals(0, cores.wire.size());
    }

    @Test
    void newLeaderFirstCommitsAnEntryOfItsTerm() {
        var cores = cluster(3, 0);
        cores.isolate(cores.n(1));
        cores.lose(packet -> packet.message() instanceof Message.AppendAck);
        cores.elect(cores.n(2));
        assertFalse(readsInOneRoundTrip(cores, 3));
    }
}
