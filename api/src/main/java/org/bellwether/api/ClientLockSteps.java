package org.bellwether.api;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// The requests for a lock, through a [KeyValueClient].
record ClientLockSteps(KeyValueClient client, Bytes name, Bytes value) implements LockSteps {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    CompletableFuture<HeldLock> acquire(Duration ttl) {
        var future = new CompletableFuture<HeldLock>();
        var thread = Thread.ofVirtual().name("lock").start(() -> {
            try {
                var lock = Objects.requireNonNull(HeldLock.acquire(this, ttl, null));
                if (!future.complete(lock)) lock.close();
            } catch (InterruptedException | RuntimeException | Error failed) {
                future.completeExceptionally(failed);
            }
        });
        var _ = future.whenComplete((_, _) -> {
            if (future.isCancelled()) thread.interrupt();
        });
        return future;
    }

    private Outcome write(Command command) {
        return client.write(command, Ack.QUORUM, TIMEOUT).join();
    }

    @Override
    public long grant(Duration ttl) {
        return ((Result.Leased) write(new LeaseEdit.Grant(ttl)).orThrow().result()).id();
    }

    @Override
    public boolean renew(long lease) {
        var outcome = write(new LeaseEdit.Renew(lease, LeaseEdit.ANY_USER));
        if (outcome instanceof Outcome.Refused(Refusal.NoLease _)) return false;
        outcome.orThrow();
        return true;
    }

    @Override
    public void revoke(long lease) {
        write(new LeaseEdit.Revoke(lease, LeaseEdit.ANY_USER));
    }

    @Override
    public Holder take(Bytes key, long lease) {
        var get = new Txn.Get(new RangeRead(KeyRange.of(key)));
        var txn = new Txn(List.of(Txn.Compare.absent(key)),
                List.of(new Txn.Put(key, value, Traits.ofLease(lease)), get), List.of(get));
        var holder = holderIn(((Result.Branch) write(txn).orThrow().result()).results().getLast());
        if (holder != null) return holder;
        throw new OutcomeException(new Outcome.Refused(Refusal.WRONG_TYPE));
    }

    @Override
    public @Nullable Holder holder(Bytes key) {
        return holderIn(client.read(new Read.Fetch(key, false), Consistency.LINEARIZABLE, TIMEOUT)
                .join().orThrow().result());
    }

    private static @Nullable Holder holderIn(Result range) {
        return ((Result.Range) range).items().stream().map(ClientLockSteps::holderOf).findFirst()
                .orElse(null);
    }

    private static Holder holderOf(Item item) {
        return new Holder(item.key(), item.traits().lease(), item.value().created(),
                item.value().modified());
    }

    @Override
    public Page page(KeyRange range) {
        var read = new TxnRead(Txn.of(new Txn.Get(
                new RangeRead(range, null, PAGE_KEYS, RangeRead.Shows.KEYS, false, null))));
        var page = (Result.Range) ((Result.Branch) client
                .read(read, Consistency.LINEARIZABLE, TIMEOUT).join().orThrow().result()).results()
                .getFirst();
        return new Page(page.items().stream().map(ClientLockSteps::holderOf).toList(),
                page.rest() != null);
    }

    @Override
    public void awaitChange(Holder known, Duration timeout) {
        var range = KeyRange.of(known.key());
        var outcome = client.read(new ChangesRead(range, null), Consistency.LINEARIZABLE, TIMEOUT)
                .join();
        if (outcome instanceof Outcome.Applied(Result.Changes now, var _)
                && known.equals(holder(known.key()))) {
            outcome = client.read(new ChangesRead(range, now.through()), Consistency.LOCAL, timeout)
                    .join();
        }
        // Without a history, or on a node that is overloaded, the caller polls.
        if (!(outcome instanceof Outcome.Applied)) LockSupport.parkNanos(KeyWatch.RETRY.toNanos());
    }

    @Override
    public boolean isTemporary(RuntimeException failure) {
        return failure instanceof OutcomeException failed
                && (!(failed.outcome() instanceof Outcome.Refused(var why))
                        || why instanceof Refusal.NoLease);
    }

    @Override
    public boolean isForbidden(RuntimeException failure) {
        return failure instanceof OutcomeException failed
                && failed.outcome() instanceof Outcome.Refused(Refusal.Forbidden _);
    }
}
