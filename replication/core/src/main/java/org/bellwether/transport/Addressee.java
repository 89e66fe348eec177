package org.bellwether.transport;

/// Says which leader may append a write.
public sealed interface Addressee {
    /// The write is appended in this term or never, and its receiver does not forward it. The
    /// sender can therefore tell from the log whether it ran (ADR 31).
    ///
    /// @param termBits the low 30 bits of the term, which are all that a message carries
    record LeaderOfTerm(int termBits) implements Addressee {
        static final int TERM_MASK = (1 << 30) - 1;
    }

    /// The write may be appended in any term. Only the first release sends such writes to a peer.
    ///
    /// @param hops how often the write has been forwarded
    record AnyLeader(int hops) implements Addressee {
        /// The addressee of a write that is still on the node of its client.
        public static final Addressee UNSENT = new AnyLeader(0);
    }

    static Addressee leaderOf(long term) {
        return new LeaderOfTerm((int) (term & LeaderOfTerm.TERM_MASK));
    }

    /// Whether this is a copy that a leader was sent, and not the one that its client waits for.
    default boolean isSent() {
        return !(this instanceof AnyLeader(int hops)) || hops > 0;
    }

    /// Whether a follower that holds the write may forward it.
    default boolean allowsForwarding(int hopsMax) {
        return this instanceof AnyLeader(int hops) && hops < hopsMax;
    }
}
