package org.bellwether.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// One group of writes for the disk. The log applies it completely, in this order: ballot, restart,
/// truncation, entries.
///
/// @param ballot       the new ballot; null if unchanged
/// @param restart      the new start of an empty log; null if the log continues
/// @param truncateFrom the first index to truncate; 0 for none
/// @param entries      entries to append, without gaps after the rest of the log
/// @param commitIndex  known to be committed at the time of the write; a hint for the next start,
///     not a promise
public record Persist(@Nullable Ballot ballot, @Nullable Restart restart, long truncateFrom,
        List<Entry> entries, long commitIndex) {
    /// @param base       the state at this position is durable
    /// @param membership the entry with the membership in effect at `base`
    public record Restart(Position base, Entry membership) {}

    public Persist(@Nullable Ballot ballot, long truncateFrom, List<Entry> entries,
            long commitIndex) {
        this(ballot, null, truncateFrom, entries, commitIndex);
    }

    public Persist {
        entries = List.copyOf(entries);
    }
}
