package org.bellwether.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// An account of 200 MiB.
class MemoryAccountTest {
    private static final long MIB = 1 << 20;

    private final MemoryAccount account = new MemoryAccount(MemoryBudget.of(256 * MIB, 0));
    private final MemoryGate gate = new MemoryGate(account);
    private long clientBytes;

    @BeforeEach
    void countClients() {
        account.count(MemoryUse.CLIENTS, () -> clientBytes);
    }

    private MemoryClaim failedOnce(long mib) {
        var claim = new MemoryClaim(account);
        assertFalse(claim.tryHold(mib * MIB));
        assertNull(claim.rejection("write", 0));
        return claim;
    }

    @Test
    void aRequestPassesTheGateEvenIfOtherWorkNeverEnds() {
        clientBytes = 150 * MIB;
        new MemoryClaim(account).hold(10 * MIB);
        assertFalse(gate.admits(60 * MIB, true, 0));
        assertFalse(gate.admits(60 * MIB, true, Duration.ofSeconds(59).toNanos()));
        assertTrue(gate.admits(60 * MIB, true, Duration.ofSeconds(60).toNanos()));
    }

    @Test
    void aRequestDoesNotInheritTheWaitOfOneThatHasGone() {
        clientBytes = 190 * MIB;
        assertFalse(gate.admits(32 * MIB, true, 0));
        gate.onQueueEmpty();
        assertFalse(gate.admits(32 * MIB, true, 10 * MemoryAccount.PATIENCE_NANOS));
        assertTrue(gate.admits(32 * MIB, true, 15 * MemoryAccount.PATIENCE_NANOS));
    }

    @Test
    void theCacheGivesWayToAllOtherUses() {
        account.count(MemoryUse.CACHE, () -> 200 * MIB);
        clientBytes = 50 * MIB;
        assertTrue(new MemoryClaim(account).tryHold(140 * MIB));
        assertEquals(10 * MIB, account.freeBytes());
    }

    @Test
    void aCommittedEntryTakesTheMemoryOfARead_whichRunsAgainAfterIt() {
        var read = new MemoryClaim(account);
        var entry = new MemoryClaim(account);
        assertTrue(read.tryHold(80 * MIB));
        entry.hold(150 * MIB);
        assertFalse(read.tryHold(80 * MIB));
        assertNull(read.rejection("read", 0));
        assertFalse(read.mayStart(0));
        entry.close();
        assertFalse(gate.admits(MIB, true, 0));
        assertTrue(read.mayStart(0) && read.tryHold(190 * MIB));
        read.close();
        assertFalse(gate.admits(150 * MIB, false, 0));
        assertTrue(gate.admits(200 * MIB, true, 0));
    }

    @Test
    void secondTriesTakeTurns_andWaitOnlyForAWhile() {
        clientBytes = 150 * MIB;
        var first = failedOnce(60);
        var second = failedOnce(60);
        assertFalse(first.mayStart(0) || second.mayStart(0));
        assertEquals(120 * MIB, account.bytes(MemoryUse.COMMANDS));
        assertTrue(first.mayStart(MemoryAccount.PATIENCE_NANOS));
        assertFalse(first.tryHold(60 * MIB));
        assertInstanceOf(Outcome.Overloaded.class, first.rejection("write", 0));
        first.close();
        clientBytes = 0;
        account.update();
        assertTrue(second.mayStart(0));
    }

    @Test
    void workThatCanNeverFitIsRefusedAtOnce_butSmallWorkAlwaysRuns() {
        account.count(MemoryUse.DATA, () -> 199 * MIB);
        var claim = new MemoryClaim(account);
        assertTrue(claim.tryHold(8 * MIB));
        assertFalse(claim.tryHold(9 * MIB));
        assertEquals(
                new Outcome.Refused(
                        new Refusal.OverLimit("write", 9 * MIB, 8 * MIB, "bytes of memory")),
                claim.rejection("write", 0));
    }

    @Test
    void aGateLetsASingleRequestPassAfterAWhile() {
        clientBytes = 199 * MIB;
        assertFalse(gate.admits(2 * MIB, true, 0));
        assertFalse(gate.admits(2 * MIB, false, MemoryAccount.PATIENCE_NANOS));
        assertTrue(gate.admits(2 * MIB, true, MemoryAccount.PATIENCE_NANOS));
        assertEquals(1, account.waits());
    }

    @Test
    void aGateStaysClosedWhileOtherRequestsLeaveNoSafeRoom_butEndsADeadlock() {
        clientBytes = 150 * MIB;
        var entry = new MemoryClaim(account);
        entry.hold(40 * MIB);
        assertFalse(gate.admits(32 * MIB, true, 0));
        assertFalse(gate.admits(32 * MIB, true, 10 * MemoryAccount.PATIENCE_NANOS));

        entry.close();
        clientBytes = 190 * MIB;
        assertTrue(gate.admits(32 * MIB, true, 10 * MemoryAccount.PATIENCE_NANOS));
    }

    @Test
    void aGateWaitsOnlyBrieflyIfNoRequestCanFreeTheMemory() {
        account.count(MemoryUse.DATA, () -> 190 * MIB);

        assertFalse(gate.admits(32 * MIB, true, 0));
        assertTrue(gate.admits(32 * MIB, true, MemoryAccount.PATIENCE_NANOS));
    }

    @Test
    void waitingWritesAreRejectedUntilACommittedEntryFits() {
        clientBytes = 120 * MIB;
        account.shedWith(_ -> (clientBytes -= 30 * MIB) >= 0);
        new MemoryClaim(account).hold(140 * MIB);

        for (int tick = 0; tick < 10; tick++)
            account.update();

        assertEquals(60 * MIB, clientBytes);
        assertEquals(2, account.rejections());
    }

    @Test
    void cancelledWorkLeavesNothingBehind() {
        var claim = new MemoryClaim(account);
        claim.close();
        claim.hold(MIB);
        assertEquals(0, account.bytes(MemoryUse.COMMANDS));
    }
}
