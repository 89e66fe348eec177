package org.bellwether.node.checksums;

/// The state of a node's tables in a [TableRepair].
///
/// | state | reads | writes of its clients | entries | log |
/// |---|---|---|---|---|
/// | `SOUND`, `SAVING` | answered | forwarded | applied | compacted |
/// | `BAD_BLOCK` | answered, unless they meet it | forwarded | applied | held during a fetch |
/// | `WRONG` | refused | forwarded | applied | held |
/// | `MISSING` | refused | refused | left in the log | held |
/// | `REFILLING` | refused | refused | applied from the log | compacted |
/// | `REAPPLYING` | refused | forwarded | applied from the log | compacted |
enum RepairState {
    SOUND,
    /// Some rows cannot be read.
    BAD_BLOCK,
    /// Rows are wrong, or differ from the majority's.
    WRONG,
    /// The tables are a placeholder, for unusable ones or for those that the node has dropped.
    MISSING,
    /// A snapshot has replaced the placeholder, and is older than what Raft has delivered.
    REFILLING,
    /// The same, after tables from which the node has answered.
    REAPPLYING,
    /// The new tables are up to date, but may not be durable yet.
    SAVING;

    boolean mayBecome(RepairState next) {
        return next == this || switch (this) {
            case SOUND -> next != REFILLING && next != SAVING;
            case BAD_BLOCK -> next != SOUND && next != REFILLING;
            case WRONG -> next != REFILLING;
            case MISSING -> next == REFILLING || next == SAVING;
            case REFILLING, REAPPLYING -> next == SAVING;
            case SAVING -> next == SOUND || next == WRONG || next == REAPPLYING;
        };
    }

    boolean serves() {
        return this == SOUND || this == BAD_BLOCK || this == SAVING;
    }

    boolean lacksTables() {
        return this == MISSING || this == REFILLING;
    }

    boolean appliesFromLog() {
        return this == REFILLING || this == REAPPLYING;
    }

    /// Whether a snapshot has arrived, and the repair has not ended yet.
    boolean isReplaced() {
        return appliesFromLog() || this == SAVING;
    }
}
