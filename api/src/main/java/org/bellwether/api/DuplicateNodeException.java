package org.bellwether.api;

/// Another process runs as this node, from a copy of its data directory. This process must stop: the others cannot tell
/// the two apart, and neither knows what the other has acknowledged.
public final class DuplicateNodeException extends Exception {
    private static final long serialVersionUID = 1L;

    private final String other;

    /// Creates the exception for this node.
    ///
    /// @param other the address of the other process, and in parentheses what is known about it
    public DuplicateNodeException(NodeId node, String other) {
        super("node " + node + " is already running at " + other);
        this.other = other;
    }

    /// Returns the address at which other nodes reach the other process.
    ///
    /// @throws IllegalArgumentException if it is unknown
    public Address other() {
        return Address.parse(other.split(" ", 2)[0]);
    }
}
