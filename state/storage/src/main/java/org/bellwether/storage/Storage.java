package org.bellwether.storage;

import java.util.List;
import org.bellwether.api.Bytes;
import org.jspecify.annotations.Nullable;

/// The tables of the state machine: a map from keys to values with their history, and the index of the last applied
/// entry. The owner opens and closes them. Others get only the part that they need: [RowStorage] for single rows, or
/// [SnapshotStorage] for the whole tables.
public interface Storage extends RowStorage, SnapshotStorage, AutoCloseable {
    /// Returns the information that was kept with this state when it was [restored][Restore#finish]; empty if it was
    /// not restored.
    Bytes origin();

    /// Keeps all rows, and replaces the metadata and the origin, so that the state belongs to another log. The
    /// applied index may decrease. The next [#flush] makes the change durable. This method blocks; call it only while
    /// no node uses the storage.
    void rebase(CommitMetadata metadata, Bytes origin);

    /// Returns the corruption that was known when the storage was opened, or null. Unless it [allows
    /// serving][TableCorruption#allowsServing], the storage is an empty *placeholder* beside the corrupt
    /// tables. A placeholder is never made durable, and the first flush of an installed state
    /// deletes the corrupt tables.
    default @Nullable TableCorruption corruptionAtStart() {
        return null;
    }

    /// Whether this placeholder stands in for a file that the disk failed to read, and now reads.
    /// This method blocks, and can be called on any thread.
    default boolean hasCorruptionPassed() {
        return false;
    }

    /// Ends the storage's own work on the current state, which a bad block would fail for good.
    /// Called on the event loop.
    default void avoidBadBlocks() {}

    /// Notes durably that the current state is corrupt, so that the next start verifies it. The note
    /// goes with that state. A storage that verifies all rows at each start needs none. This method
    /// blocks, and can be called on any thread.
    ///
    /// @throws StorageException if the note cannot be written
    default void noteCorruption(TableCorruption corruption) {}

    /// Reads the files that the next start would need from the disk, and returns those that were
    /// corrupt in two reads. This method blocks, and can be called on any thread.
    ///
    /// @param pause runs between slices of the work; it may block, or throw to end it
    /// @throws StorageException if a file cannot be verified, which says nothing about its content
    default List<CorruptFile> verifyFiles(Runnable pause) {
        return List.of();
    }

    /// Closes the storage without a flush, and without waiting for views or a flush that still read; the last of them
    /// closes the files. [#metadata] can still be called. Closing twice has no effect.
    @Override
    void close();
}
