package org.bellwether.storage;

import org.jspecify.annotations.Nullable;

/// Corruption that a node has found in its own tables.
///
/// @param reason for operators; it may name a file
public record TableCorruption(Severity severity, String reason) {

    /// How usable the tables remain. The worst comes last.
    public enum Severity {
        /// Some rows cannot be read. A read of them fails, so all answers are still right.
        BAD_BLOCK,
        /// The node cannot run on the tables: they do not open, or work that it cannot skip needs
        /// rows that cannot be read.
        UNUSABLE,
        /// The rows do not match their checksum, so any answer may be wrong.
        WRONG_ROWS
    }

    public static TableCorruption badBlock(CorruptStorageException failure) {
        return new TableCorruption(Severity.BAD_BLOCK, String.valueOf(failure.getMessage()));
    }

    public static TableCorruption unusable(CorruptStorageException failure) {
        return new TableCorruption(Severity.UNUSABLE, String.valueOf(failure.getMessage()));
    }

    /// @param found   the checksum of the rows that were read
    /// @param written the checksum in their metadata
    public static TableCorruption wrongRows(TableChecksum found, TableChecksum written) {
        return new TableCorruption(Severity.WRONG_ROWS,
                "it has " + found + ", but was written with " + written);
    }

    /// Whether a node may go on serving from the tables.
    public boolean allowsServing() {
        return severity == Severity.BAD_BLOCK;
    }

    public boolean isWorseThan(@Nullable TableCorruption other) {
        return other == null || severity.compareTo(other.severity) > 0;
    }
}
