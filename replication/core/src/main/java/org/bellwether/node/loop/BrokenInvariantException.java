package org.bellwether.node.loop;

/// The reason for which a node stops when one of its [InvariantChecks] fails.
public final class BrokenInvariantException extends IllegalStateException {
    /// Each message begins with this text.
    public static final String PREFIX = "an internal check failed: ";
    private static final long serialVersionUID = 1;

    BrokenInvariantException(String what) {
        super(PREFIX + what + ". This is a bug in Bellwether: restart the node, and report the bug"
                + " with the node's log");
    }
}
