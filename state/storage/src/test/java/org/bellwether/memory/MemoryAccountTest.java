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
    private final MemoryPool pool = new MemoryPool(account);
    private Reservation request = enqueued();
    private long clientBytes;

    @BeforeEach
    void countClients() {
        account.count(MemoryUse.CLIENTS, () -> clientBytes);
    }

    private Reservation enqueued() {
        var reservation = new Reservation(pool);
        reservation.enqueue(() -> {});
        return reservation;
    }

    private boolean takesBesideAnother(long bytes, long nowNanos) {
        var other = new Reservation(pool);
        other.resize(1);
        boolean isTaken = request.tryTake(bytes, nowNanos);
        other.release();
        return isTaken;
    }

    @Test
    void reservationsAreTakenInOrder_andReleasedOnce() {
        var second = enqueued();
        assertFalse(second.tryTake(MIB, 0));
        assertTrue(request.tryTake(2 * MIB, 0) && second.tryTake(MIB, 0));
        request.release();
        request.release();
        assertEquals(MIB, pool.bytes());
    }

    private Reservation failedOnce(long mib) {
        var work = account.newReservation();
        assertFalse(work.tryResize(mib * MIB));
        assertNull(work.retryOrReject("write", 0));
        return work;
    }

    @Test
    void aRequestGetsItsMemoryEvenIfOtherWorkNeverEnds() {
        clientBytes = 150 * MIB;
        account.newReservation().resize(10 * MIB);
        assertFalse(request.tryTake(60 * MIB, 0));
        assertFalse(request.tryTake(60 * MIB, Duration.ofSeconds(59).toNanos()));
        assertTrue(request.tryTake(60 * MIB, Duration.ofSeconds(60).toNanos()));
    }

    @Test
    void aRequestDoesNotInheritTheWaitOfOneThatHasGone() {
        clientBytes = 190 * MIB;
        assertFalse(request.tryTake(32 * MIB, 0));
        request.release();
        request = enqueued();
        assertFalse(request.tryTake(32 * MIB, 10 * MemoryPool.TIMEOUT_NANOS));
        assertTrue(request.tryTake(32 * MIB, 15 * MemoryPool.TIMEOUT_NANOS));
    }

    @Test
    void theCacheGivesWayToAllOtherUses() {
        account.count(MemoryUse.CACHE, () -> 200 * MIB);
        clientBytes = 50 * MIB;
        assertTrue(account.newReservation().tryResize(140 * MIB));
        assertEquals(10 * MIB, account.freeBytes());
    }

    @Test
    void aCommittedEntryTakesTheMemoryOfARead_whichRunsAgainAfterIt() {
        var read = account.newReservation();
        var entry = account.newReservation();
        assertTrue(read.tryResize(80 * MIB));
        entry.resize(150 * MIB);
        assertFalse(read.tryResize(80 * MIB));
        assertNull(read.retryOrReject("read", 0));
        assertFalse(read.mayStart(0));
        entry.release();
        assertFalse(request.tryTake(MIB, 0));
        assertTrue(read.mayStart(0) && read.tryResize(190 * MIB));
        read.release();
        assertFalse(takesBesideAnother(150 * MIB, 0));
        assertTrue(request.tryTake(200 * MIB, 0));
    }

    @Test
    void secondTriesTakeTurns_andWaitOnlyForAWhile() {
        clientBytes = 150 * MIB;
        var first = failedOnce(60);
        var second = failedOnce(60);
        assertFalse(first.mayStart(0) || second.mayStart(0));
        assertEquals(120 * MIB, account.bytes(MemoryUse.COMMANDS));
        assertTrue(first.mayStart(MemoryPool.TIMEOUT_NANOS));
        assertFalse(first.tryResize(60 * MIB));
        assertInstanceOf(Outcome.Overloaded.class, first.retryOrReject("write", 0));
        first.release();
        clientBytes = 0;
        account.update();
        assertTrue(second.mayStart(0));
    }

    @Test
    void workThatCanNeverFitIsRefusedAtOnce_butSmallWorkAlwaysRuns() {
        account.count(MemoryUse.DATA, () -> 199 * MIB);
        var work = account.newReservation();
        assertTrue(work.tryResize(8 * MIB));
        assertFalse(work.tryResize(9 * MIB));
        assertEquals(
                new Outcome.Refused(
                        new Refusal.OverLimit("write", 9 * MIB, 8 * MIB, "bytes of memory")),
                work.retryOrReject("write", 0));
    }

    @Test
    void aPoolLetsASingleRequestPassAfterAWhile() {
        clientBytes = 199 * MIB;
        assertFalse(request.tryTake(2 * MIB, 0));
        assertFalse(takesBesideAnother(2 * MIB, MemoryPool.TIMEOUT_NANOS));
        assertTrue(request.tryTake(2 * MIB, MemoryPool.TIMEOUT_NANOS));
        assertEquals(1, account.waits());
    }

    @Test
    void aPoolBlocksWhileOtherRequestsLeaveNoSafeRoom_butEndsADeadlock() {
        clientBytes = 150 * MIB;
        var entry = account.newReservation();
        entry.resize(40 * MIB);
        assertFalse(request.tryTake(32 * MIB, 0));
        assertFalse(request.tryTake(32 * MIB, 10 * MemoryPool.TIMEOUT_NANOS));

        entry.release();
        clientBytes = 190 * MIB;
        assertTrue(request.tryTake(32 * MIB, 10 * MemoryPool.TIMEOUT_NANOS));
    }

    @Test
    void aPoolWaitsOnlyBrieflyIfNoRequestCanFreeTheMemory() {
        account.count(MemoryUse.DATA, () -> 190 * MIB);

        assertFalse(request.tryTake(32 * MIB, 0));
        assertTrue(request.tryTake(32 * MIB, MemoryPool.TIMEOUT_NANOS));
    }

    @Test
    void waitingWritesAreRejectedUntilACommittedEntryFits() {
        clientBytes = 120 * MIB;
        account.shedWith(_ -> (clientBytes -= 30 * MIB) >= 0);
        account.newReservation().resize(140 * MIB);

        for (int tick = 0; tick < 10; tick++)
            account.update();

        assertEquals(60 * MIB, clientBytes);
        assertEquals(2, account.rejections());
    }

    @Test
    void cancelledWorkLeavesNothingBehind() {
        var work = account.newReservation();
        work.release();
        work.resize(MIB);
        assertEquals(0, account.bytes(MemoryUse.COMMANDS));
    }
}
