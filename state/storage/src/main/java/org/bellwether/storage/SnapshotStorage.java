package org.bellwether.storage;

/// The state machine's tables as a whole: to read them all, to make them durable, and to replace them by a snapshot.
///
/// *Threads.* Each method names its thread. Those for the event loop never wait.
/// *Durability.* A crash may undo all commits after [#durableIndex]. The changes and the metadata of a commit survive
/// together or not at all.
/// *Failure.* If a method throws, the node stops, except for a [StorageCongestedException].
public interface SnapshotStorage extends AppliedState {
    /// Returns an immutable view of the current rows for another thread. It copies no rows. Called on the event loop.
    View view();

    /// Returns an applied index that survives a crash now; after a crash, the storage may contain later entries, but
    /// not fewer. [#flush] raises it. [#install] lowers it if the new state is older: until the next flush, a crash
    /// may leave the old state or the new one. It can be called on any thread.
    long durableIndex();

    /// Reports that the log is synced through this index. Later commits stay in memory, because a
    /// node cannot start with tables that are ahead of its log. There is no limit before the first
    /// call, and none for an [installed][#install] state itself. Called on the event loop.
    ///
    /// @param index replaces the last one, and must cover no entry that is not synced, so it falls
    ///              when the log is truncated
    default void logSynced(long index) {}

    /// Whether the [synced log][#logSynced] allows a [#flush] of this view. On any thread.
    default boolean canFlush(View view) {
        return true;
    }

    /// Makes at least the state in this view durable, including an installed state, and returns [#durableIndex]. A
    /// storage without a disk returns 0. This method blocks. It is called on a background thread, never concurrently.
    ///
    /// @param now a view of this storage that is not older than the last installation; the caller closes it
    /// @throws StorageFullException if the disk is full. Nothing is lost, and the caller may retry
    /// @throws StorageBehindException unless [#canFlush]. Earlier commits may have become durable
    long flush(View now);

    /// Whether a flush writes only the latest changes, and not all rows.
    default boolean flushesOnlyChanges() {
        return false;
    }

    /// Begins to return the space of deleted rows to the disk, if that is due. Called regularly on the event loop.
    default void reclaimSpace() {}

    /// Whether the disk will soon have too little space for the tables, so that the log should leave it to them.
    /// Called on the event loop.
    default boolean needsDiskSpace() {
        return false;
    }

    /// Whether the disk lets the tables take only deletes. Called on the event loop.
    default boolean isDiskFull() {
        return false;
    }

    /// Called on the event loop.
    TableSpace space();

    /// Returns a finished, empty state whose [installation][#install] makes the tables a placeholder. That is never
    /// made durable. Called on a background thread.
    ///
    /// @throws StorageFullException if the disk is full
    Restore placeholder();

    /// Deletes the files of the tables for which this placeholder stands. Called on the thread that flushes.
    ///
    /// @return false while a view keeps some of them
    /// @throws IllegalStateException if this is no placeholder
    boolean deleteFiles();

    /// Starts a new state next to the current one, which stays unchanged. Called on a background thread.
    ///
    /// @throws StorageFullException if the disk is full
    Restore restore();

    /// Replaces all rows, the metadata and the [origin][Storage#origin] by the restored ones. The applied index may
    /// decrease. Existing views stay unchanged. Until the next [#flush] has returned, a crash may restore the old state
    /// as of [#durableIndex], so the log must keep all entries after it. Called on the event loop.
    ///
    /// @throws IllegalStateException if the restore is not finished, or belongs to another storage
    void install(Restore restore);
}
