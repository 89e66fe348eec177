package org.bellwether.node.log;

/// The node cannot start, because the tables in its directory do not belong to its log. Nothing was
/// changed.
public final class MismatchedTablesException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    enum Kind {
        OF_ANOTHER_CLUSTER, BEHIND, AHEAD
    }

    private final Kind kind;

    MismatchedTablesException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    /// Whether the tables end before the log begins, so that they have lost data, and not the log.
    public boolean areBehind() {
        return kind == Kind.BEHIND;
    }

    /// Whether the tables have applied entries that the log lacks, so that the log has lost data.
    public boolean areAhead() {
        return kind == Kind.AHEAD;
    }
}
