package org.bellwether.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/// A frozen leader is replaced before the election timeout, unless pauses are to be expected.
class EarlySuspicionTest {
    private static final int TIMEOUT = Cores.CONFIG.electionTicksMin();
    private static final int WARM_UP = 11 * TIMEOUT;
    /// The longest pause that ends within the election timeout after the last heartbeat.
    private static final int LONG_PAUSE = TIMEOUT - Cores.CONFIG.heartbeatTicks() - 1;

    private Cores cores = new Cores(3).link();

    private boolean isReplacedInPause(int ticks) {
        var leader = cores.elect();
        long term = leader.raft().term();
        for (int i = 0; i < ticks; i++) {
            cores.others(leader).forEach(Core::tick);
            cores.settle(packet -> packet.to() != leader);
        }
        leader.tick(Cores.CONFIG.heartbeatTicks());
        cores.settle();
        return cores.elect().raft().term() > term;
    }

    @Test
    void punctualLeaderIsReplacedWithinHalfATimeout() {
        cores.run(WARM_UP);
        assertTrue(isReplacedInPause(TIMEOUT / 2));
    }

    @Test
    void newLeaderGetsTheWholeTimeout() {
        cores.run(WARM_UP);
        cores.elect().handle(new Event.Transfer(null));
        cores.run(TIMEOUT);
        assertFalse(isReplacedInPause(LONG_PAUSE));
    }

    @Test
    void leaderThatWasLateGetsTheWholeTimeout() {
        cores.run(WARM_UP);
        assertFalse(isReplacedInPause(TIMEOUT / 4));
        assertFalse(isReplacedInPause(LONG_PAUSE));
    }

    @Test
    void leaderThatExpectsAPauseGetsTheWholeTimeout() {
        cores.run(WARM_UP);
        cores.all.forEach(core -> core.handle(new Event.PauseExpected()));
        assertFalse(isReplacedInPause(LONG_PAUSE));
    }

    @Test
    void recurringPausesCauseOneElection_andSuspicionReturnsLongAfterThem() {
        for (int i = 0; i < 5; i++) {
            cores.run(WARM_UP);
            assertEquals(i == 0, isReplacedInPause(LONG_PAUSE));
        }
        cores.run(600 * TIMEOUT);
        assertTrue(isReplacedInPause(TIMEOUT / 2));
    }

    @Test
    void oneSuspectingFollowerCausesNoElection() {
        cores.run(WARM_UP);
        cores.block(cores.elect(), cores.n(2));
        cores.run(LONG_PAUSE);
        cores.heal();
        assertEquals(1, cores.elect().raft().term());
    }

    @Test
    void votesAreWithheldForALease() {
        var leader = cores.elect();
        leader.handle(new Event.Reconfigure(leader.raft().membership().withLeaseReads(true)));
        cores.run(WARM_UP);
        assertFalse(isReplacedInPause(LONG_PAUSE));
    }

    @Test
    void suspicionScalesWithTheElectionTimeout() {
        var config = new RaftConfig(10, 10 * TIMEOUT, 5, 1 << 20, 1 << 20, 1 << 16, 4);
        cores = new Cores(3, 0, config, Core.Maker.HONEST).link();
        cores.run(10 * WARM_UP);
        assertFalse(isReplacedInPause(TIMEOUT));
        assertTrue(isReplacedInPause(5 * TIMEOUT));
    }
}
