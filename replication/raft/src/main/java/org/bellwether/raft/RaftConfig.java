package org.bellwether.raft;

/// The limits of the core, in ticks, entries and bytes. Except for the sizes, they must be equal on
/// every node.
///
/// @param heartbeatTicks     interval between a leader's heartbeats
/// @param electionTicksMin   a follower that hears no leader waits for at least this long, and for
///     less than twice as long, unless it has an [EarlySuspicion]; a leader that hears no majority
///     for this long steps down
/// @param hintTicksMax       a voter whose link from the leader closed campaigns after 1 to this
///     many ticks (ADR 2)
/// @param uncommittedBytesMax the leader takes no proposals while its uncommitted entries are
///     larger than this
/// @param windowBytesMax     committed entries that stay in memory, and so the limit for those that
///     are delivered before their sync
/// @param appendBytesMax     entries in one append, which always has at least one
/// @param appendsInFlightMax appends that a follower is not known to have received
public record RaftConfig(int heartbeatTicks, int electionTicksMin, int hintTicksMax,
        int uncommittedBytesMax, int windowBytesMax, int appendBytesMax, int appendsInFlightMax) {
    public RaftConfig {
        require(heartbeatTicks >= 1, "heartbeat must be at least one tick");
        require(electionTicksMin >= 5 * heartbeatTicks,
                "election timeout must be at least 5 × heartbeat");
        require(hintTicksMax >= 1 && hintTicksMax < electionTicksMin,
                "hint must be at least one tick and shorter than the election timeout");
        require(appendsInFlightMax >= 1, "at least one append must be allowed in flight");
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) throw new IllegalArgumentException(otherwise);
    }
}
