package org.bellwether.api;

/// A value of the store's write counter: one 64-bit number that counts all writes of all keys, starting at 1. A
/// command that changes nothing takes no revision. A restore or a recovery skips many revisions.
public record Revision(long number) implements Comparable<Revision> {
    /// The revision of an empty store.
    public static final Revision NONE = new Revision(0);

    public Revision {
        if (number < 0) {
            throw new IllegalArgumentException("a revision must not be negative: " + number);
        }
    }

    /// Returns the revision of the next write.
    public Revision next() {
        return new Revision(number + 1);
    }

    @Override
    public int compareTo(Revision other) {
        return Long.compare(number, other.number);
    }

    @Override
    public String toString() {
        return Long.toString(number);
    }
}
