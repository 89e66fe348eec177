package org.bellwether.storage;

/// How far the log is synced, and thus what a storage may write: see [SnapshotStorage#logSynced].
///
/// *Threads.* The event loop changes it, and any thread reads it.
public final class SyncedLog {
    private volatile long syncedIndex = Long.MAX_VALUE;
    private volatile long installedIndex;

    public void syncedThrough(long index) {
        syncedIndex = index;
    }

    public void installed(CommitMetadata snapshot) {
        installedIndex = snapshot.appliedIndex();
    }

    /// Whether the log has synced the entry of this commit.
    public boolean covers(CommitMetadata commit) {
        return commit.appliedIndex() <= syncedIndex;
    }

    /// A snapshot needs no log, because its origin tells the next start where the log continues.
    public boolean allowsFlush(View view) {
        return covers(view.metadata()) || view.appliedIndex() == installedIndex;
    }

    public static StorageBehindException refusal(View view) {
        return new StorageBehindException(
                "cannot flush entry " + view.appliedIndex() + ": the log has not synced it");
    }
}
