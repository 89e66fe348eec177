package org.bellwether.memory;

import java.util.Locale;

/// A purpose for which a node uses its heap.
public enum MemoryUse {
    /// Tables in memory, scripts and functions. Only a user can free these.
    DATA,
    /// Commits that wait for RocksDB, the old rows that views keep, and uploads of backups.
    STORAGE,
    /// Writes and log entries that are not applied yet, their notifications, and the newest entries.
    LOG,
    /// Requests and replies on their way between nodes.
    TRANSFERS,
    /// Requests and replies.
    CLIENTS,
    /// The [Reservation]s of running commands, scripts, reads and entries.
    COMMANDS,
    /// Subscriptions, tracked keys, the uses of keys for eviction, and the keys of listed ranges.
    INDEXES,
    /// Live objects beyond all estimates, as a recent full garbage collection has found them.
    OTHER,
    /// The row cache, which gets only what the other uses leave.
    CACHE;

    /// Returns the name in metrics and in `INFO`.
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
