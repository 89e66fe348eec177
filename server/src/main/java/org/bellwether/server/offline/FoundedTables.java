package org.bellwether.server.offline;

import org.bellwether.api.Bytes;
import org.bellwether.raft.Membership;
import org.bellwether.raft.Position;
import org.bellwether.request.RulesVersion;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.Storage;
import org.bellwether.transport.SnapshotHead;

/// Creates the initial tables of a new cluster from a backup, or from the last node of another
/// cluster.
final class FoundedTables {
    /// The log of the new cluster begins after this position. So a new node cannot take the log
    /// alone for the complete state.
    static final Position LOG_BASE = new Position(1, 2);

    private FoundedTables() {}

    /// Turns the content of the storage into the tables of the new cluster, durably.
    static void adopt(Membership founding, Storage storage) {
        var begin = storage.metadata().withAppliedIndex(LOG_BASE.index());
        storage.rebase(begin, origin(founding, begin));
        flush(storage);
    }

    /// Puts the newest rules into effect, with which every new cluster begins.
    static void raiseRules(Storage storage) {
        var mark = storage.metadata();
        if (mark.version() < RulesVersion.NEWEST)
            storage.rebase(mark.withVersion(RulesVersion.NEWEST, System.currentTimeMillis()),
                    storage.origin());
    }

    private static Bytes origin(Membership founding, CommitMetadata begin) {
        return new SnapshotHead(LOG_BASE.term(), founding.bootstrapEntry(), begin).encode();
    }

    private static void flush(Storage storage) {
        try (var now = storage.view()) {
            storage.flush(now);
        }
    }
}
