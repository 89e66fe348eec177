package org.bellwether.storage;

import java.util.List;
import java.util.function.Supplier;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.memory.MemoryAccount;
import org.jspecify.annotations.Nullable;

/// The rows of the state machine's tables, for those that read and change single rows.
///
/// *Threads.* Only the event loop calls these methods, or another thread while the loop waits for it.
/// *Waiting.* They never wait for disk writes, syncs or other threads. [#get] may have to read a file if the storage is
/// larger than its caches. While such reads are slow, [#isSlow] returns true, and [#load] loads rows in advance.
/// *Durability.* A commit is not durable by itself; the log survives crashes. [SnapshotStorage] makes the tables durable.
/// *Failure.* If a method throws, the node stops, except for a [StorageCongestedException]. A call that violates a
/// method's contract throws [IllegalArgumentException] or [IllegalStateException] and changes nothing.
public interface RowStorage extends RowReader {
    /// Whether [#get] recently had to wait for the disk. If not, checking [#isInMemory] is not worth its cost.
    default boolean isSlow() {
        return false;
    }

    /// Whether [#get] can return this key without reading the disk.
    default boolean isInMemory(Bytes key) {
        return true;
    }

    /// Loads these keys into memory on a thread of the storage. When `done` runs, most of them can be read without
    /// waiting. Errors are ignored here; the next [#get] reports them.
    ///
    /// @param keys called on that thread
    /// @param done called on that thread; called at once if too many requests are waiting, and not called after the
    ///             storage was closed
    default void load(Supplier<List<Bytes>> keys, Runnable done) {
        done.run();
    }

    /// Does a part of the work of a large [#commit] or [#replace] in advance, which would otherwise
    /// hold the event loop for seconds. It can be called on any thread, and uses no stored rows.
    ///
    /// @return the same changes, for one successful commit
    default List<Change> prepare(List<Change> changes) {
        return changes;
    }

    /// Applies changes to different keys and replaces the metadata, atomically. The caller must ensure that the
    /// metadata's checksum matches the new rows.
    ///
    /// @throws IllegalArgumentException  if the applied index does not increase
    /// @throws StorageCongestedException if nothing was changed, because the disk is full or the storage is too far
    ///                                   behind. The caller may retry the commit when the storage is not [#isCongested]
    ///                                   any more
    void commit(List<Change> changes, CommitMetadata metadata);

    /// Deletes all rows and then applies the changes, atomically. It takes no longer than [#commit].
    ///
    /// @param changes their keys are absent before
    void replace(List<Change> changes, CommitMetadata metadata);

    /// Whether the storage is behind with its disk writes, perhaps because its disk is full. The node then reduces the
    /// load: commits still succeed without waiting, but they need memory until the storage has caught up.
    boolean isCongested();

    /// Whether the disk is full, according to the last call of [#isCongested].
    boolean isFull();

    /// Whether there is space for more data. If not, the node accepts only writes that delete data.
    default boolean hasRoom() {
        return true;
    }

    /// Returns how many bytes the tables can still take without being [full][#isFull], if memory limits them. The leader
    /// appends no more than that, because an entry that does not fit would block all deletes behind it.
    default long roomBytes() {
        return Long.MAX_VALUE;
    }

    /// Says whether the next commits bring a copy of other data, whose new rows are not worth caching.
    default void setImporting(boolean isImporting) {}

    /// Lets the account count the heap that this storage takes, and limit its cache.
    default void drawOn(MemoryAccount account) {}

    /// Whether the last commit, a [prepared][#prepare] one, has left work for [#settle].
    default boolean isSettling() {
        return false;
    }

    /// Does a slice of that work. The next commit would do all the rest at once.
    default void settle() {}

    /// Called while the storage is congested at the start of a node.
    ///
    /// @throws StorageException if waiting is in vain, because the process has too little memory
    default void requireEnoughMemory() {}

    /// A new value for one key.
    ///
    /// @param before       the result of [#get] before the commit; a large value may lack its bytes
    /// @param value        null to delete the key
    /// @param omittedBytes the number of bytes that `before` lacks
    record Change(Bytes key, @Nullable Versioned before, @Nullable Versioned value,
            int omittedBytes) {
        public Change(Bytes key, @Nullable Versioned before, @Nullable Versioned value) {
            this(key, before, value, 0);
        }
    }
}
