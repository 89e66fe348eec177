package org.bellwether.node.snapshots;

import java.util.List;
import java.util.function.Consumer;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.log.LogWriter;
import org.bellwether.node.log.UnsyncedEntries;
import org.bellwether.raft.Entry;
import org.bellwether.storage.SnapshotStorage;

/// The applied entries of this node's log, for a task that copies them elsewhere. Used on the loop
/// only.
public final class CommittedLog {
    private static final int READ_BYTES = 1 << 20;

    private final SnapshotStorage storage;
    private final LogWriter logWriter;
    private final UnsyncedEntries unsynced;
    private final NodeContext context;
    private final Checkpointer checkpointer;

    public CommittedLog(SnapshotStorage storage, LogWriter logWriter, UnsyncedEntries unsynced,
            NodeContext context, Checkpointer checkpointer) {
        this.storage = storage;
        this.logWriter = logWriter;
        this.unsynced = unsynced;
        this.context = context;
        this.checkpointer = checkpointer;
    }

    /// Keeps the entries after this index in the log, up to [MaintenanceConfig#keepBytesMax], unless
    /// the disk is nearly full.
    ///
    /// @param index [Long#MAX_VALUE] to keep none
    public void holdAfter(long index) {
        checkpointer.holdAfter(index);
    }

    /// Returns the index of the last applied entry; 0 while the node does not run, or installs a
    /// snapshot.
    public long lastIndex() {
        var raft = context.raft();
        return raft != null && SnapshotSource.hasPosition(storage, raft)
                ? Math.min(storage.appliedIndex(), raft.appliedIndex())
                : 0;
    }

    /// Returns the time of the last applied entry that has one, in milliseconds since 1970; 0 if
    /// [#lastIndex] is.
    public long lastMillis() {
        return lastIndex() == 0 ? 0 : storage.metadata().stamp().clockMillis();
    }

    /// Returns the version of the rules after the last applied entry.
    public int rulesVersion() {
        return storage.metadata().version();
    }

    /// Reads about 1 MiB of committed entries on the disk thread, once the first one is synced.
    ///
    /// @param index at most [#lastIndex]
    /// @param done gets no entries if the log is compacted beyond `index`; not called if the node stops
    public void read(long index, Consumer<List<Entry>> done) {
        if (unsynced.isSynced(index))
            readSynced(index, done);
        else
            unsynced.awaitSynced(() -> readSynced(index, done));
    }

    private void readSynced(long index, Consumer<List<Entry>> done) {
        var raft = context.raft();
        if (raft == null) return;
        if (index <= raft.base().index())
            done.accept(List.of());
        else
            logWriter.read(index, raft.appliedAndSyncedIndex(), READ_BYTES, done);
    }
}
