package org.bellwether.storage;

import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;

/// A new state that is built next to the current one, for example from a snapshot. It replaces the current state with
/// [SnapshotStorage#install].
///
/// *Threads.* One thread at a time, not the event loop; all methods may block.
/// *Durability.* A crash before the installation removes it.
/// *Failure.* After a method has thrown, only [#close] may be called.
public interface Restore extends AutoCloseable {
    /// Names the version of the rules in the new state, before the first row. Without it, rows are stored
    /// in a form that every release reads.
    default void setRulesVersion(int version) {}

    /// @throws IllegalArgumentException if the key is not greater than the previous one
    /// @throws StorageFullException     if the disk is full
    void put(Bytes key, Versioned value);

    /// Completes the new state. When this method returns, all data is on disk, unless the storage is not persistent.
    ///
    /// @param origin information about the source of the state, which is kept with it: [Storage#origin]
    /// @throws StorageFullException    if the disk is full
    /// @throws CorruptStorageException if the new data cannot be read back. This says nothing about the current state
    void finish(CommitMetadata metadata, Bytes origin);

    /// Discards the new state. After an installation it does nothing.
    @Override
    void close();
}
