package org.bellwether.raft;

import java.util.UUID;
import org.bellwether.api.ClusterId;

/// Shows by their IDs alone that `bell recover` has made one cluster from another (ADR 19).
///
/// A cluster ID is a UUID of version 7: a time, 12 random bits, and a random low half. A successor keeps the low half,
/// and counts the 12 bits up by one. So every node of a successor knows all earlier clusters, and needs no list of them.
public final class Lineage {
    private static final long GENERATION = 0xfff;

    private Lineage() {}

    /// @param fresh a new UUID of version 7, for its time
    public static ClusterId successorOf(ClusterId lost, UUID fresh) {
        long generation = lost.uuid().getMostSignificantBits() + 1;
        return new ClusterId(
                new UUID((fresh.getMostSignificantBits() & ~GENERATION) | (generation & GENERATION),
                        lost.uuid().getLeastSignificantBits()));
    }

    /// Whether `later` has come from `earlier` by one or more recoveries. The count wraps around.
    public static boolean succeeds(ClusterId later, ClusterId earlier) {
        long recoveries = (later.uuid().getMostSignificantBits()
                - earlier.uuid().getMostSignificantBits()) & GENERATION;
        return later.uuid().getLeastSignificantBits() == earlier.uuid().getLeastSignificantBits()
                && recoveries > 0 && recoveries <= GENERATION / 2;
    }
}
