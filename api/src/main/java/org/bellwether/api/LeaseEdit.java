package org.bellwether.api;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A request about a *lease*: a time to live that keys share ([Traits#lease]). When the lease is not
/// renewed in time, all its keys are deleted at one revision. It lasts at least for its time to live
/// after a grant or a renewal was *sent*, also through a change of the leader.
///
/// The response is [Result.Leased]. A lease that has ended, or that belongs to another user, is
/// [Refusal.NoLease].
public sealed interface LeaseEdit extends Command {
    /// The user who may use every lease.
    String ANY_USER = "";

    /// Returns the ID of the lease.
    long id();

    @Override
    default boolean onlyRemoves() {
        return !(this instanceof Grant);
    }

    /// Creates a lease.
    ///
    /// @param id    [Traits#NO_LEASE] lets the cluster choose. One that exists is a [Refusal.Conflict]
    /// @param owner the user who may use it, beside [#ANY_USER]; with that owner, all users may renew it
    record Grant(long id, long ttlMillis, String owner) implements LeaseEdit {
        /// Creates a lease with a new ID.
        public Grant(Duration ttl) {
            this(Traits.NO_LEASE, ttl.toMillis(), ANY_USER);
        }

        @Override
        public @Nullable Refusal check(Limits limits) {
            return ttlMillis >= 1 && ttlMillis <= Limits.LEASE_MILLIS_MAX
                    ? null
                    : new Refusal.Malformed("a lease lasts from 1 to " + Limits.LEASE_MILLIS_MAX
                            + " ms, not " + ttlMillis);
        }
    }

    /// Starts the time to live again. That takes no entry of the log.
    record Renew(long id, String user) implements LeaseEdit {}

    /// Asks the leader for the time that is left, and for the keys.
    record Describe(long id, String user) implements LeaseEdit {}

    /// Lists the leases that the user may use. The response is a [Result.Batch] of them, without their keys
    /// and the time that is left.
    record Enumerate(String user) implements LeaseEdit {
        @Override
        public long id() {
            return Traits.NO_LEASE;
        }
    }

    /// Ends a lease now, and deletes its keys.
    record Revoke(long id, String user) implements LeaseEdit {}

    /// Ends a lease if its time is over. The leader sends this to itself. The response is [Result.Done].
    ///
    /// @param serial tells the lease from a later one with the same ID
    record End(long id, long serial) implements LeaseEdit {}
}
