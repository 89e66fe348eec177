package org.bellwether.api;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// **Internal:** not for applications.
///
/// The requests for one lock, so that [HeldLock] works over any protocol. Each blocks, and may be
/// repeated. They are called from several threads.
public interface LockSteps {
    /// The key of a lock.
    ///
    /// @param lease [Traits#NO_LEASE] if it has none
    record Holder(long lease, Revision created, Revision modified) {}

    /// Returns the ID of a new lease.
    long grant(Duration ttl);

    /// Renews a lease, and returns false if it has ended.
    boolean renew(long lease);

    /// Ends a lease, if it exists.
    void revoke(long lease);

    /// Creates the key with this lease, unless the key exists, and returns what it holds then.
    Holder take(long lease);

    /// Returns what the key holds; null if it is absent.
    @Nullable
    Holder holder();

    /// Returns when the key has changed, or after the timeout, or earlier.
    void awaitChange(Holder known, Duration timeout);

    /// Whether a step that has thrown this may succeed later.
    boolean isTemporary(RuntimeException failure);
}
