package org.bellwether.api;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// **Internal:** not for applications.
///
/// The requests for one lock, so that [HeldLock] works over any protocol. Each blocks, and may be
/// repeated. They are called from several threads.
public interface LockSteps {
    /// So many of the longest keys fit into the reply to a transaction.
    int PAGE_KEYS = 1_000;

    /// A key that a process holds.
    ///
    /// @param lease [Traits#NO_LEASE] if it has none
    record Holder(Bytes key, long lease, Revision created, Revision modified) {}

    /// The first keys of a range.
    ///
    /// @param hasMore whether the range goes on behind them
    record Page(List<Holder> keys, boolean hasMore) {}

    /// Returns the key with which a lease queues for the lock of this name.
    static Bytes placeOf(Bytes name, long lease) {
        return LockClaim.under(name, Long.toString(lease, 16));
    }

    /// Returns the key of the lock.
    Bytes name();

    /// Returns the ID of a new lease.
    long grant(Duration ttl);

    /// Renews a lease, and returns false if it has ended.
    boolean renew(long lease);

    /// Ends a lease, if it exists.
    void revoke(long lease);

    /// Creates a key with this lease, unless the key exists, and returns what it holds then.
    Holder take(Bytes key, long lease);

    /// Returns what a key holds; null if it is absent.
    @Nullable
    Holder holder(Bytes key);

    /// Returns the first strings of a range, as a linearizable read finds them.
    Page page(KeyRange range);

    /// Returns when the key has changed, or after the timeout, or earlier.
    void awaitChange(Holder known, Duration timeout);

    /// Whether a step that has thrown this may succeed later.
    boolean isTemporary(RuntimeException failure);

    /// Whether [#take] or [#page] has failed because the user lacks a permission.
    boolean isForbidden(RuntimeException failure);
}
