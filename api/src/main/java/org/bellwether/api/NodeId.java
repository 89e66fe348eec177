package org.bellwether.api;

import java.util.UUID;

/// The permanent identity of a node. It is unique and sortable by its creation time (UUID version 7, RFC 9562). If a
/// node's data directory is deleted, the node gets a new ID.
public record NodeId(UUID uuid) implements Comparable<NodeId> {
    /// Parses the result of [#toString].
    public static NodeId parse(String text) {
        return new NodeId(UUID.fromString(text));
    }

    /// Unsigned order of all 128 bits, which for version 7 is the order of creation.
    @Override
    public int compareTo(NodeId other) {
        int high = Long.compareUnsigned(uuid.getMostSignificantBits(),
                other.uuid.getMostSignificantBits());
        return high != 0
                ? high
                : Long.compareUnsigned(uuid.getLeastSignificantBits(),
                        other.uuid.getLeastSignificantBits());
    }

    @Override
    public String toString() {
        return uuid.toString();
    }
}
