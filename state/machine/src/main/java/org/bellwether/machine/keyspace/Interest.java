package org.bellwether.machine.keyspace;

/// How much followers need to know of an entry's changes. Each constant includes those before it.
public enum Interest {
    NONE, EVENTS, VALUES;

    public boolean includes(Interest other) {
        return compareTo(other) >= 0;
    }
}
