package org.bellwether.api;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A lock that this process holds: keys with a lease, which a thread renews. Processes get the lock
/// in the order in which they have asked for it, also clients of etcd that use the same name.
///
/// No lock can stop a process that is paused for longer than the lease lasts. So give the [#fence] to
/// each resource that the lock protects, and let it refuse a number below one that it has seen.
public final class HeldLock implements AutoCloseable {
    private static final int RENEWALS_PER_TTL = 5;
    private static final Duration RETRY = Duration.ofMillis(100);
    private static final Duration WAIT = Duration.ofSeconds(2);

    private final LockSteps steps;
    private final Duration ttl;
    private final long lease;
    private final LockClaim claim;
    private final CompletableFuture<Void> lost = new CompletableFuture<>();
    private final CountDownLatch ended = new CountDownLatch(1);
    /// When the last request was sent that has started the lease's time.
    private volatile long renewedNanos = System.nanoTime();
    /// 0 until the lock is taken.
    private volatile long fence;

    private HeldLock(LockSteps steps, Duration ttl) {
        this.steps = steps;
        this.ttl = ttl;
        this.lease = steps.grant(ttl);
        this.claim = new LockClaim(steps, lease);
    }

    /// Waits for a lock, also while the cluster is unavailable.
    ///
    /// @param ttl     after so long without a renewal, the lock is free for others
    /// @param waitMax null to wait for ever
    /// @return null if another process has held the lock all that time
    /// @throws RuntimeException of a step, if that is not temporary or the time is over
    public static @Nullable HeldLock acquire(LockSteps steps, Duration ttl,
            @Nullable Duration waitMax) throws InterruptedException {
        long beganNanos = System.nanoTime();
        Supplier<Duration> left = () -> waitMax == null
                ? WAIT
                : waitMax.minusNanos(System.nanoTime() - beganNanos);
        HeldLock lock = null;
        try {
            while (!Thread.interrupted()) {
                try {
                    if (lock != null && !lock.isInTime()) {
                        lock.close();
                        lock = null;
                    }
                    if (lock == null) lock = start(steps, ttl);
                    var holder = lock.claim.advance();
                    if (holder.lease() == lock.lease && lock.claim.hasLostPlace()) lock.lose();
                    if (holder.lease() == lock.lease && lock.isInTime()) {
                        lock.fence = holder.created().number();
                        return lock;
                    }
                    var wait = left.get();
                    if (!wait.isPositive()) return null;
                    if (holder.lease() != lock.lease)
                        steps.awaitChange(holder, wait.compareTo(WAIT) < 0 ? wait : WAIT);
                } catch (RuntimeException failed) {
                    boolean hasLapsed = lock != null && !lock.isInTime();
                    if (!hasLapsed && !steps.isTemporary(failed) || !left.get().isPositive())
                        throw failed;
                    Thread.sleep(RETRY);
                }
            }
            throw new InterruptedException();
        } finally {
            if (lock != null && lock.fence == 0) lock.close();
        }
    }

    private static HeldLock start(LockSteps steps, Duration ttl) {
        var lock = new HeldLock(steps, ttl);
        Thread.ofVirtual().name("lock renewal").start(lock::keepRenewing);
        Thread.ofVirtual().name("lock deadline").start(lock::awaitDeadline);
        return lock;
    }

    private void keepRenewing() {
        for (var pause = ttl.dividedBy(RENEWALS_PER_TTL); !awaitEnd(pause.toNanos());) {
            long sentNanos = System.nanoTime();
            try {
                if (!steps.renew(lease) || fence != 0 && !claim.holdsLock()) lose();
                renewedNanos = sentNanos;
                pause = ttl.dividedBy(RENEWALS_PER_TTL);
            } catch (RuntimeException failed) {
                pause = RETRY;
            }
        }
    }

    private void awaitDeadline() {
        while (!awaitEnd(nanosLeft()))
            if (nanosLeft() <= 0) lose();
    }

    /// The last fifth of the time is for stopping the work, and for clocks that run at different rates.
    private long nanosLeft() {
        return ttl.toNanos() / 5 * 4 - (System.nanoTime() - renewedNanos);
    }

    private boolean awaitEnd(long nanos) {
        try {
            return ended.await(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    private void lose() {
        if (ended.getCount() == 0) return;
        ended.countDown();
        lost.complete(null);
    }

    private boolean isInTime() {
        return ended.getCount() > 0 && nanosLeft() > 0;
    }

    /// Returns a number that is greater than that of every earlier holder.
    public long fence() {
        return fence;
    }

    /// Whether this process still holds the lock, as far as it knows.
    public boolean isHeld() {
        return isInTime();
    }

    /// Returns a future that completes if the lock is lost. If renewals fail, that is a fifth of the
    /// time to live before another process can get it. A deleted key is noticed within a fifth.
    public CompletableFuture<Void> lost() {
        return lost.copy();
    }

    /// Releases the lock. If the cluster is unavailable, the lock is free when its time is over.
    @Override
    public void close() {
        ended.countDown();
        try {
            steps.revoke(lease);
        } catch (RuntimeException unavailable) {
            // The lease ends by itself.
        }
    }
}
