package org.bellwether.node.log;

/// The node cannot start, because the tables in its folder do not belong to its log. Nothing was
/// changed.
public final class MismatchedTablesException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    private final boolean areBehind;

    MismatchedTablesException(String message) {
        this(message, false);
    }

    MismatchedTablesException(String message, boolean areBehind) {
        super(message);
        this.areBehind = areBehind;
    }

    /// Whether the tables end before the log begins, so that they have lost data, and not the log.
    public boolean areBehind() {
        return areBehind;
    }
}
