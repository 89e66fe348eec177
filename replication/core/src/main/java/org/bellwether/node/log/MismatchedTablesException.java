package org.bellwether.node.log;

/// The node cannot start, because the tables in its folder do not belong to its log. Nothing was
/// changed.
public final class MismatchedTablesException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    MismatchedTablesException(String message) {
        super(message);
    }
}
