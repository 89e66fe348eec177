package org.bellwether.node.log;

import java.util.ArrayDeque;
import java.util.Deque;
import org.bellwether.api.Revision;
import org.bellwether.storage.Storage;

/// Tracks the entries that this node has applied before its own log has synced them (ADR 34), for
/// the parts that depend on this node's disk. Raft limits their size. Used on the loop only.
public final class UnsyncedEntries {
    private final Storage storage;
    private final Deque<UnsyncedEntry> entries = new ArrayDeque<>();
    private final Deque<SyncWaiter> waiters = new ArrayDeque<>();
    /// Until Raft runs, all entries come from the disk.
    private long syncedIndex = Long.MAX_VALUE;

    private record UnsyncedEntry(long index, Revision revisionBefore) {}

    private record SyncWaiter(long index, Runnable task) {}

    public UnsyncedEntries(Storage storage) {
        this.storage = storage;
    }

    /// Must be called after each event of Raft, before its entries are applied.
    public void logSynced(long index) {
        if (index == syncedIndex) return;
        syncedIndex = index;
        storage.logSynced(index);
        while (!entries.isEmpty() && isSynced(entries.getFirst().index))
            entries.removeFirst();
    }

    public boolean isSynced(long index) {
        return index <= syncedIndex;
    }

    /// Called before each attempt to apply an entry.
    public void applying(long index) {
        if (!isSynced(index) && (entries.isEmpty() || entries.getLast().index < index))
            entries.addLast(new UnsyncedEntry(index, storage.revision()));
    }

    /// Returns the revision as of the last applied entry that is synced.
    public Revision syncedRevision() {
        return entries.isEmpty() ? storage.revision() : entries.getFirst().revisionBefore;
    }

    /// Runs the task once all entries that are applied at this moment are synced, which may be at
    /// once. Each caller limits the number of its tasks.
    public void awaitSynced(Runnable task) {
        long applied = storage.appliedIndex();
        if (isSynced(applied))
            task.run();
        else
            waiters.addLast(new SyncWaiter(applied, task));
    }

    public void releaseWaiters() {
        while (!waiters.isEmpty() && isSynced(waiters.getFirst().index))
            waiters.removeFirst().task.run();
    }
}
