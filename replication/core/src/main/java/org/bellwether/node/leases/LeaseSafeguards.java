package org.bellwether.node.leases;

import java.util.function.LongSupplier;

/// The rules that keep leases from ending early. It is not final, so that the simulation can plant
/// a bug in each.
public class LeaseSafeguards {
    /// Returns the time that a new leader gives a lease: all of it, because it does not know when
    /// the last renewal was.
    public long inheritedMillis(long ttlMillis) {
        return ttlMillis;
    }

    /// Whether a new leader shortens that time to what its predecessor reports; see [LeaseKeeper].
    public boolean inheritsLeaseTimes() {
        return true;
    }

    /// Returns the clock that tells a stall from a jump of the monotonic clock; see [LeaseClock].
    public LongSupplier confirmingMillis(LongSupplier monotonicNanos, LongSupplier wallMillis) {
        return wallMillis;
    }
}
