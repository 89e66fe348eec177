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

    /// The write is still on the node of its client, and may be appended in any term.
    enum Unsent implements Addressee {
        UNSENT
    }

    static Addressee leaderOf(long term) {
        return new LeaderOfTerm((int) (term & LeaderOfTerm.TERM_MASK));
    }

    /// Whether this is a copy that a leader was sent, and not the one that its client waits for.
    default boolean isSent() {
        return this instanceof LeaderOfTerm;
    }
}
